import EventLoop
import HashTreeCollections
import Synchronization
import Tokens
import TrustStore

/// Fetches the CRL of each trusted CA that has a CRL URL. The names in its schedule are the fingerprints of the CAs.
struct FetchRevocationLists: Duty {
    /// A change to any of these makes the CRL due at once.
    private struct Settings: Equatable, Sendable {
        let url: String
        let refreshSeconds: Int64
        let serverAuthorities: [[UInt8]]?
        /// A higher level stores more of a CRL.
        let featureLevel: Int64
    }

    private typealias Source = FetchSchedule<Settings>.Source

    /// A CRL on which the last leader failed must not be the first thing that every new leader reads.
    private static let spreadSecondsMax: Int64 = 60

    private var schedule = FetchSchedule<Settings>()
    private var caches: [String: RevocationListCache] = [:]
    private var isFirstRound: Bool = true
    private var haveListsChanged: Bool = false

    mutating func perform(_ round: inout Round) {
        schedule.follow(round.state.authorities.values.compactMap { source(of: $0, round) }, now: round.now)
        isFirstRound = false
        caches = caches.filter { round.state.authorities[$0.key]?.listURL != nil }
        followChangedLists(&round)

        for source in schedule.begin(now: round.now) {
            let cache: RevocationListCache = caches[source.name] ?? RevocationListCache()
            caches[source.name] = cache
            let isSent: Bool = round.send("fetch \(source.name)") { context in
                // The fetch records its own failure.
                let fetched = try? await context.fetches.fetchRevocationList(
                    of: source.name, into: ChangeDestination(driver: context.fetches.driver), by: .system, cache: cache
                )
                let succeeded: Bool = fetched != nil && fetched?.deltaError == nil
                return { duties, now in
                    duties.with(Self.self) { duty in
                        duty.schedule.ended(source, succeeded: succeeded, now: now, chance: .random(in: 0..<1))
                        duty.scheduleForExpiry(of: source.name, context, now: now)
                    }
                    return []
                }
            }
            if !isSent { schedule.putOff(source) }
        }
    }

    /// A CRL that a user imported or fetched can expire before the next scheduled fetch.
    private mutating func followChangedLists(_ round: inout Round) {
        if round.changed.contains(.revocationLists) { haveListsChanged = true }
        guard haveListsChanged else { return }
        let names: [String] = round.state.authorities.values.filter { $0.listURL != nil }.map(\.fingerprint)
        guard !names.isEmpty else { return }
        let isSent: Bool = round.send("schedule CRL fetches") { context in
            return { duties, now in
                duties.with(Self.self) { duty in
                    for name in names { duty.scheduleForExpiry(of: name, context, now: now) }
                }
                return []
            }
        }
        if isSent { haveListsChanged = false }
    }

    /// Returns nil for a CA whose CRL is imported manually.
    private func source(of authority: AuthorityRecord, _ round: Round) -> Source? {
        guard let url: String = authority.listURL else { return nil }
        let settings = Settings(
            url: url, refreshSeconds: authority.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault,
            serverAuthorities: authority.listServerAuthorities, featureLevel: round.state.featureLevel)
        var source = Source(name: authority.fingerprint, version: settings, refreshSeconds: settings.refreshSeconds)
        if isFirstRound {
            let crls: [RevocationListContents] =
                round.state.revocationList(ofAuthority: authority.fingerprint)?.crls ?? []
            let dueAt: Int64? = crls.map { $0.deltaDueAt ?? $0.nextUpdateAt }.min()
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
    private mutating func scheduleForExpiry(of name: String, _ context: JobContext, now: MonotonicInstant) {
        let time: Int64 = context.shared.time.roughSeconds
        let crls: [RevocationListContents] = context.shared.view.tokens.authority(ofCertificate: name).crls
        let dueTimes: [Int64] = crls.flatMap { [$0.nextUpdateAt, $0.deltaDueAt ?? $0.delta?.nextUpdateAt] }.compactMap(
            \.self)
        schedule.bringForward(name, expiries: dueTimes.map { $0 - time }, now: now)
        let nextFetchAt: Int64? = schedule.dueAt(name).map { time + max(0, ($0 - now).components.seconds) }
        context.shared.fetchRecords.lists.withLock { $0.next(name, at: nextFetchAt) }
    }
}
