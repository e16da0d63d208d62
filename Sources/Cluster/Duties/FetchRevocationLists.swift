import EventLoop
import HashTreeCollections
import Synchronization
import TrustStore

/// Fetches the CRL of each trusted CA that has a CRL URL. The names in its schedule are the fingerprints of the CAs.
struct FetchRevocationLists: Duty {
    /// A change to any of these makes the CRL due at once.
    private struct Settings: Equatable, Sendable {
        let url: String
        let refreshSeconds: Int64
        let serverAuthorities: [[UInt8]]?
        let supportsDeltas: Bool
    }

    private typealias Source = FetchSchedule<Settings>.Source

    /// A CRL on which the last leader failed must not be the first thing that every new leader reads.
    private static let spreadSecondsMax: Int64 = 60

    private var schedule = FetchSchedule<Settings>()
    private var caches: [String: RevocationListCache] = [:]
    private var isFirstRound: Bool = true

    mutating func perform(_ round: inout Round) {
        schedule.follow(round.state.authorities.values.compactMap { source(of: $0, round) }, now: round.now)
        isFirstRound = false
        caches = caches.filter { round.state.authorities[$0.key]?.listURL != nil }

        for source in schedule.begin(now: round.now) {
            let cache: RevocationListCache = caches[source.name] ?? RevocationListCache()
            caches[source.name] = cache
            let isSent: Bool = round.send("fetch \(source.name)") { context in
                // The fetch records its own failure.
                let fetched = try? await context.fetches.fetchRevocationList(of: source.name, by: .system, cache: cache)
                let succeeded: Bool = fetched != nil && fetched?.deltaError == nil
                return { duties, now in
                    duties.with(Self.self) { $0.scheduleNextFetch(source, succeeded: succeeded, context, now: now) }
                    return []
                }
            }
            if !isSent { schedule.putOff(source) }
        }
    }

    /// Returns nil for a CA whose CRL is imported manually.
    private func source(of authority: AuthorityRecord, _ round: Round) -> Source? {
        guard let url: String = authority.listURL else { return nil }
        let settings = Settings(
            url: url, refreshSeconds: authority.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault,
            serverAuthorities: authority.listServerAuthorities,
            supportsDeltas: round.state.supports(.deltaRevocationLists))
        var source = Source(name: authority.fingerprint, version: settings, refreshSeconds: settings.refreshSeconds)
        if isFirstRound {
            let dueAt: Int64? = round.state.revocationList(ofAuthority: authority.fingerprint)?.contents.nextUpdateAt
            source.firstDelay = Self.delayOfNewLeader(
                refreshSeconds: settings.refreshSeconds, secondsUntilExpiry: dueAt.map { $0 - round.time },
                chance: .random(in: 0..<1))
        }
        return source
    }

    /// A CRL that is missing or expires soon does not wait.
    static func delayOfNewLeader(refreshSeconds: Int64, secondsUntilExpiry: Int64?, chance: Double) -> Duration {
        guard let secondsUntilExpiry, secondsUntilExpiry > 2 * spreadSecondsMax else { return .zero }
        return .milliseconds(Int64(Double(min(refreshSeconds, spreadSecondsMax) * 1_000) * chance))
    }

    /// Also publishes the time of the next fetch, so that the member can show it.
    private mutating func scheduleNextFetch(
        _ source: Source, succeeded: Bool, _ context: JobContext, now: MonotonicInstant
    ) {
        let time: Int64 = context.shared.time.roughSeconds
        let stored: RevocationListContents? = context.fetches.currentList(of: source.name)?.contents
        let dueTimes: [Int64] = [stored?.nextUpdateAt, stored?.delta?.nextUpdateAt].compactMap(\.self)
        schedule.ended(
            source, succeeded: succeeded, expiries: dueTimes.map { $0 - time }, now: now, chance: .random(in: 0..<1))
        let nextFetchAt: Int64? = schedule.dueAt(source.name).map { time + max(0, ($0 - now).components.seconds) }
        context.shared.fetchRecords.lists.withLock { $0.next(source.name, at: nextFetchAt) }
    }
}
