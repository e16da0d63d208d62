import EventLoop
import HashTreeCollections
import JOSE
import Logging
import Raft
import Tokens
import TrustStore

// The life of signing keys, as far as the leader sees to it (docs/operating/tls-and-keys.md).

/// A key may sign once every member can verify with it: each has told that it applied it, or those that have not are stale by
/// now and accept nothing.
struct ActivateSigningKeys: Duty {
    /// When this leader first saw each pending key applied here, by its own clock.
    private var seenAt: [String: MonotonicInstant] = [:]

    mutating func perform(_ round: inout Round) {
        let pending = round.state.signingKeys.values.filter { $0.state == .pending }
        seenAt = seenAt.filter { seen in pending.contains { $0.kid == seen.key } }
        for key in pending {
            let since = seenAt[key.kid] ?? round.now
            seenAt[key.kid] = since
            guard round.logTime >= key.activateAfter ?? 0, round.isAppliedEverywhere(key.version) || round.isOld(since)
            else { continue }
            round.propose(
                ActivateSigningKey(kid: key.kid, retiringSeconds: round.state.settings.tokenSecondsMax),
                once: "activate \(key.kid)")
        }
    }
}

extension Round {
    fileprivate func isAppliedEverywhere(_ index: LogIndex) -> Bool {
        state.members.keys.allSatisfy { $0 == identity.id || applied[$0] ?? .zero >= index }
    }

    /// Whoever could still accept tokens without the key proved its state before this leader saw the key; one second more
    /// covers both clocks' errors. A member that has not told that it applied the newest bound may still go by an older one, the
    /// longest there may be.
    fileprivate func isOld(_ seenAt: MonotonicInstant) -> Bool {
        let isBoundKnown = isAppliedEverywhere(state.cluster?.freshnessSince ?? .zero)
        let bound =
            isBoundKnown ? state.settings.maxStalenessMilliseconds : ClusterSettings.maxStalenessRange.upperBound
        return now - seenAt > .milliseconds(bound) + .seconds(1)
    }
}

/// Replaces key pairs that have signed for long enough. Symmetric keys are left alone: whoever shares one cannot fetch the next.
struct RotateSigningKeys: Duty {
    /// A key is published for so long before it signs when another one can sign meanwhile, so that whoever keeps a copy of
    /// the key set has it by then.
    static let announcementSeconds: Int64 = 120

    private var hasSaidKeysAreMany = false

    mutating func perform(_ round: inout Round) {
        let keys = Array(round.state.signingKeys.values)
        let due = SigningKeySchedule.dueForRotation(
            keys, after: round.state.settings.keyRotationSeconds, at: round.logTime)
        guard SigningKeySchedule.hasRoom(keys) else {
            if !due.isEmpty, !hasSaidKeysAreMany {
                hasSaidKeysAreMany = true
                round.logger.error(
                    "automatic key rotation is paused: too many old keys still verify tokens; increase key_rotation_seconds or decrease token_seconds_max"
                )
            }
            return
        }
        hasSaidKeysAreMany = false
        for algorithm in due {
            round.send("rotate \(algorithm.rawValue)") { context in
                context.shared.logger.notice(
                    "rotating a signing key on schedule",
                    metadata: ["algorithm": "\(algorithm.rawValue)"])
                do throws(ProposeError) {
                    let key = try await SigningKeyFactory(context.shared).generate(
                        algorithm.jws, activateIn: Self.announcementSeconds)
                    return { _, _ in [key] }
                } catch {
                    context.shared.logger.error("failed to rotate a signing key", metadata: ["reason": "\(error)"])
                    return { _, _ in [] }
                }
            }
        }
    }
}

/// A key whose time is over signs nothing that is accepted already; this only says so in the lists, and forgets it once nothing
/// that it signed could be valid.
struct SettleSigningKeys: Duty {
    mutating func perform(_ round: inout Round) {
        for key in round.state.signingKeys.values
        where key.state == .retiring && key.retireAfter.map({ $0 <= round.logTime }) ?? false {
            round.propose(RetireSigningKey(kid: key.kid, retiringSeconds: 0), once: "retire \(key.kid)")
        }
        guard round.mayForget else { return }
        for kid in SigningKeySchedule.forgettable(Array(round.state.signingKeys.values), at: round.logTime) {
            round.propose(RemoveSigningKey(kid: kid), once: "remove \(kid)")
        }
    }
}

/// When a signing key moves on. Values in, values out.
enum SigningKeySchedule {
    /// The algorithms whose newest active key pair has signed for `seconds`, and of which no key is on its way.
    static func dueForRotation(_ keys: [SigningKeyRecord], after seconds: Int64, at now: Int64) -> [SigningKeyAlgorithm]
    {
        guard seconds > 0 else { return [] }
        return SigningKeyAlgorithm.allCases.filter { algorithm in
            let own = keys.filter { $0.algorithm == algorithm && algorithm.hasPublicKey }
            guard !own.contains(where: { $0.state == .pending }) else { return false }
            let newest = own.filter { $0.state == .active }.compactMap(\.activatedAt).max()
            return newest.map { now - $0 >= seconds } ?? false
        }
    }

    /// Places that are kept for new keys.
    static let roomMin = 16

    /// The retired keys that have nothing more to tell, because the longest-lived token they may have signed is over too; and
    /// the longest retired ones beyond that, when room for new keys is short.
    static func forgettable(_ keys: [SigningKeyRecord], at now: Int64) -> [String] {
        let retired = keys.filter { $0.state == .retired }.sorted {
            ($0.retiredAt ?? 0, $0.kid) < ($1.retiredAt ?? 0, $1.kid)
        }
        let tooMany = max(0, keys.count - (StateLimits.signingKeysMax - roomMin))
        return retired.enumerated().filter { position, key in
            position < tooMany || now - (key.retiredAt ?? now) > key.tokenSecondsMax
        }.map(\.element.kid)
    }

    static func hasRoom(_ keys: [SigningKeyRecord]) -> Bool { keys.count < StateLimits.signingKeysMax - roomMin / 2 }
}
