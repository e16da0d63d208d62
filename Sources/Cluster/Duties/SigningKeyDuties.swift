import EventLoop
import HashTreeCollections
import JOSE
import Logging
import Raft
import Tokens
import TrustStore

// The leader's part of the signing key lifecycle (docs/operating/tls-and-keys.md).

/// Activates a key once every member can verify with it. Each member must either have reported applying the key, or be
/// stale by now and reject all tokens.
struct ActivateSigningKeys: Duty {
    /// When this leader first saw each pending key in its state, on its own clock.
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

    /// Returns true if every member that lacks the key must be stale. Such a member last confirmed its state before
    /// this leader saw the key. One extra second covers the errors of both clocks. A member that has not reported
    /// applying the current staleness bound may still use an older one, so the maximum is assumed in that case.
    fileprivate func isOld(_ seenAt: MonotonicInstant) -> Bool {
        let isBoundKnown = isAppliedEverywhere(state.cluster?.freshnessSince ?? .zero)
        let bound =
            isBoundKnown ? state.settings.maxStalenessMilliseconds : ClusterSettings.maxStalenessRange.upperBound
        return now - seenAt > .milliseconds(bound) + .seconds(1)
    }
}

/// Rotates key pairs that have reached the rotation period. Symmetric keys are not rotated, because a service that
/// shares one cannot fetch its successor.
struct RotateSigningKeys: Duty {
    /// How long a new key is published before it signs, provided that another key can sign in the meantime. This lets
    /// cached copies of the JWKS pick it up.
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
                        algorithm, activateIn: Self.announcementSeconds)
                    return { _, _ in [key] }
                } catch {
                    context.shared.logger.error("failed to rotate a signing key", metadata: ["reason": "\(error)"])
                    return { _, _ in [] }
                }
            }
        }
    }
}

/// Marks keys as retired when their retirement time has passed. This affects only listings, because their tokens are
/// already rejected. Deletes a retired key once no token that it signed can be valid.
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

/// Pure functions that decide when signing keys are rotated and deleted.
enum SigningKeySchedule {
    /// Returns the algorithms whose newest active key pair has signed for `seconds` and that have no pending key.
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

    /// The number of slots that are reserved for new keys.
    static let roomMin = 16

    /// Returns the retired keys whose longest-lived possible token has expired. If there are too few slots for new
    /// keys, the result also includes the keys that were retired first.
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
