import EventLoop
import HashTreeCollections
import Logging
import Raft
import TrustStore

/// Fetches each external issuer's keys at its refresh interval, and immediately when a member sees an unknown key.
struct FetchIssuerKeys: Duty {
    private struct Outcome {
        let succeeded: Bool
        /// The changes that record the new keys or the failure.
        let changes: [any Change]
    }

    private var schedule = FetchSchedule<LogIndex>()

    mutating func perform(_ round: inout Round) {
        schedule.follow(
            round.state.issuers.values.compactMap { Self.source(of: $0, at: round.logTime) }, now: round.now)
        for source in schedule.begin(now: round.now) {
            guard let issuer = round.state.issuers[source.name] else { continue }
            let isSent = round.send("keys of \(source.name)") { context in
                let outcome = await Self.fetch(issuer, by: context)
                return { duties, now in
                    duties.with(Self.self) {
                        $0.schedule.ended(source, succeeded: outcome.succeeded, now: now, chance: .random(in: 0..<1))
                    }
                    return outcome.changes
                }
            }
            if !isSent { schedule.putOff(source) }
        }
    }

    /// Returns nil if the keys come from a file. The first fetch waits for the rest of the current refresh interval.
    static func source(of issuer: IssuerRecord, at time: Int64) -> FetchSchedule<LogIndex>.Source? {
        guard issuer.source != .file else { return nil }
        let age: Int64 = issuer.fetchedAt.map { time - $0 } ?? issuer.refreshSeconds
        let remaining: Int64 = max(issuer.refreshSeconds - age, 0)
        return FetchSchedule.Source(
            name: issuer.name, version: issuer.sourceVersion, refreshSeconds: issuer.refreshSeconds,
            firstDelay: .seconds(min(remaining, issuer.refreshSeconds)), isAsked: issuer.fetch.isAsked)
    }

    private static func fetch(_ issuer: IssuerRecord, by context: JobContext) async -> Outcome {
        let time: ClusterTime = context.shared.time
        do throws(IssuerFetchError) {
            let list: IssuerKeyList = try await IssuerKeysFetch(issuer).run(at: { time.roughSeconds })
            let keys = list.keys
            if keys != issuer.keys {
                context.shared.logger.notice(
                    "an issuer's keys changed",
                    metadata: [
                        "issuer": "\(issuer.name)", "keys": "\(keys.map { $0.keyID ?? "-" }.joined(separator: " "))",
                    ])
            }
            let updates = changes(after: keys, skipped: list.skipped, of: issuer, at: time.roughSeconds)
            return Outcome(succeeded: true, changes: updates)
        } catch {
            if "\(error)" != issuer.fetch.fault {
                context.shared.logger.warning(
                    "failed to fetch an issuer's keys; keeping the cached keys",
                    metadata: ["issuer": "\(issuer.name)", "reason": "\(error)"])
            }
            return Outcome(succeeded: false, changes: changes(after: error, of: issuer))
        }
    }

    /// Returns the changes that record a successful fetch. An unchanged result is recorded only once per hour, or to
    /// clear a pending request or an error.
    static func changes(
        after keys: [IssuerKey], skipped: [SkippedIssuerKey] = [], of issuer: IssuerRecord, at now: Int64
    ) -> [any Change] {
        if keys != issuer.keys || skipped != issuer.skippedKeys {
            return [SetIssuerKeys(keys, skipped: skipped, of: issuer)]
        }
        let isOld = issuer.fetchedAt.map { now - $0 >= IssuerRecord.fetchedAtSeconds } ?? true
        // `isAsked` means that a member's request for a fetch is pending. `fault` is the error of the last fetch.
        guard isOld || issuer.fetch.isAsked || issuer.fetch.fault != nil else { return [] }
        return [NoteIssuerFetch(fault: nil, of: issuer)]
    }

    /// Returns the changes that record a failed fetch. The same error is recorded again only to clear a pending request.
    static func changes(after error: IssuerFetchError, of issuer: IssuerRecord) -> [any Change] {
        let fault = String("\(error)".prefix(faultLengthMax))
        guard issuer.fetch.isAsked || issuer.fetch.fault != fault else { return [] }
        return [NoteIssuerFetch(fault: fault, of: issuer)]
    }

    /// The error text is ASCII, so this is also a limit in bytes.
    private static let faultLengthMax = 1_000
}
