import EventLoop
import HashTreeCollections
import Synchronization
import TrustStore

/// Fetches the CRL of each trusted CA that has a CRL URL.
struct FetchRevocationLists: Duty {
    private var schedule = RevocationListSchedule()

    mutating func perform(_ round: inout Round) {
        // The keys are the fingerprints of the CAs.
        var sources: [String: RevocationListSchedule.Source] = [:]
        var secondsUntilExpiry: [String: Int64] = [:]
        for authority in round.state.authorities.values {
            guard let source = RevocationListSchedule.Source(authority) else { continue }
            sources[authority.fingerprint] = source
            if let list = round.state.revocationList(ofAuthority: authority.fingerprint) {
                secondsUntilExpiry[authority.fingerprint] = list.contents.nextUpdateAt - round.time
            }
        }
        schedule.follow(sources, left: secondsUntilExpiry, now: round.now) { .random(in: 0..<1) }

        for authority in schedule.begin(now: round.now) {
            guard let source = sources[authority] else { continue }
            let isSent = round.send("fetch \(authority)") { context in
                let ending = await Self.fetch(authority, by: context)
                return { duties, now in
                    duties.with(Self.self) { $0.scheduleNextFetch(authority, source, ending, context, now: now) }
                    return []
                }
            }
            // A job for this CA is still running or has just ended, for example because the CA's source has changed.
            if !isSent { schedule.ended(authority, source, .failed, now: round.now, chance: .random(in: 0..<1)) }
        }
    }

    private static func fetch(_ authority: String, by context: JobContext) async -> RevocationListSchedule.Ending {
        do throws(RevocationListFetchError) {
            let fetched = try await context.fetches.fetchRevocationList(of: authority, by: .system)
            let nextUpdateAt: Int64 = fetched.list?.contents.nextUpdateAt ?? 0
            return .done(nextUpdateInSeconds: max(0, nextUpdateAt - context.shared.time.roughSeconds))
        } catch {
            // The failure has already been recorded.
            return .failed
        }
    }

    /// Also publishes the time of the next fetch, so that the member can show it.
    private mutating func scheduleNextFetch(
        _ authority: String, _ source: RevocationListSchedule.Source, _ ending: RevocationListSchedule.Ending,
        _ context: JobContext, now: MonotonicInstant
    ) {
        schedule.ended(authority, source, ending, now: now, chance: .random(in: 0..<1))
        let nextFetchAt: Int64? = schedule.dueAt(authority).map { dueAt in
            context.shared.time.roughSeconds + max(0, (dueAt - now).components.seconds)
        }
        context.shared.fetchRecords.lists.withLock { $0.next(authority, at: nextFetchAt) }
    }
}

extension RevocationListSchedule.Source {
    /// Returns nil for a CA whose CRL is imported manually.
    init?(_ authority: AuthorityRecord) {
        guard let url = authority.listURL else { return nil }
        self.init(url: url, refreshSeconds: authority.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault)
    }
}
