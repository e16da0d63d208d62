import EventLoop

/// Decides when the leader fetches issuers' keys and CRLs. A pure value: the caller supplies the time and the randomness.
///
/// The owner periodically calls `follow` and then `begin`, fetches the sources that `begin` returns, and reports each
/// result with `ended`.
struct FetchSchedule<Version: Equatable & Sendable> {
    struct Source: Sendable {
        let name: String
        /// When this changes, the source is scheduled like a new one.
        let version: Version
        let refreshSeconds: Int64
        var firstDelay: Duration = .zero
        /// A member needs the result, so the fetch does not wait for the interval.
        var isAsked: Bool = false
    }

    private struct Entry {
        var source: Source
        var dueAt: MonotonicInstant
        var isUnderWay: Bool = false
        /// The number of consecutive failures.
        var failures: Int = 0

        func shouldBegin(now: MonotonicInstant) -> Bool { !isUnderWay && (source.isAsked || dueAt <= now) }
    }

    private var entries: [String: Entry] = [:]

    /// Nil while the fetch is under way.
    func dueAt(_ name: String) -> MonotonicInstant? { entries[name].flatMap { $0.isUnderWay ? nil : $0.dueAt } }

    /// Updates the schedule to match the current sources.
    mutating func follow(_ sources: [Source], now: MonotonicInstant) {
        let previous: [String: Entry] = exchange(&entries, with: [:])
        for source in sources {
            if var entry: Entry = previous[source.name], entry.source.version == source.version {
                entry.source = source
                entries[source.name] = entry
            } else {
                entries[source.name] = Entry(source: source, dueAt: now + source.firstDelay)
            }
        }
    }

    /// Returns the sources to fetch now, most overdue first.
    mutating func begin(now: MonotonicInstant) -> [Source] {
        let room: Int = max(0, FetchTiming.concurrentMax - entries.values.count(where: \.isUnderWay))
        let waiting: [Entry] = entries.values.filter { $0.shouldBegin(now: now) }
        let ordered: [Entry] = waiting.sorted { ($0.dueAt, $0.source.name) < ($1.dueAt, $1.source.name) }
        let due: [Source] = ordered.prefix(room).map(\.source)
        for source in due { entries[source.name]?.isUnderWay = true }
        return due
    }

    /// Undoes `begin` for a fetch that could not start.
    mutating func putOff(_ source: Source) { entries[source.name]?.isUnderWay = false }

    /// - Parameters:
    ///   - expiries: The seconds until each part of the stored data expires. They are negative if it has expired.
    ///   - chance: A random value in `0..<1`. This jitter spreads out the requests that many clusters send to one
    ///     server. It only makes a fetch earlier.
    mutating func ended(
        _ source: Source, succeeded: Bool, expiries: [Int64] = [], now: MonotonicInstant, chance: Double
    ) {
        guard var entry: Entry = entries[source.name], entry.source.version == source.version else { return }
        entry.isUnderWay = false
        entry.failures = succeeded ? 0 : entry.failures + 1
        let usual: Duration = FetchTiming.delay(
            refreshSeconds: source.refreshSeconds, failures: entry.failures, chance: chance)
        entry.dueAt = now + usual
        entries[source.name] = entry
        bringForward(source.name, expiries: expiries, now: now)
    }

    /// Makes the next fetch earlier if the stored data expires too soon for it.
    mutating func bringForward(_ name: String, expiries: [Int64], now: MonotonicInstant) {
        guard let dueAt: MonotonicInstant = entries[name]?.dueAt,
            let delay: Duration = expiries.map(FetchTiming.delay(secondsUntilExpiry:)).min()
        else { return }
        entries[name]?.dueAt = min(dueAt, now + delay)
    }
}

/// The limits and delays of `FetchSchedule`.
enum FetchTiming {
    /// Limits the resources that unresponsive servers can tie up.
    static let concurrentMax: Int = 4
    /// The delay after the first failure. It doubles with each further failure, up to the refresh interval.
    private static let retrySecondsMin: Int64 = 10
    /// Keeps the doubled delay from overflowing.
    private static let retryDoublingsMax: Int = 20
    /// The largest share of a delay that jitter removes.
    private static let jitterMax: Double = 0.1
    /// The delay while the stored data is expired. It is a tenth of the time since the expiry.
    private static let expiredSeconds: ClosedRange<Int64> = 2...60
    private static let expiredDivisor: Int64 = 10

    static func delay(refreshSeconds: Int64, failures: Int, chance: Double) -> Duration {
        var seconds: Int64 = refreshSeconds
        if failures > 0 { seconds = min(seconds, retrySecondsMin << min(failures - 1, retryDoublingsMax)) }
        return .milliseconds(Int64(Double(seconds * 1_000) * (1 - jitterMax * chance)))
    }

    /// Some CAs publish the next CRL only when the last one expires. Fetches therefore close in on that moment, and
    /// then slow down gradually.
    static func delay(secondsUntilExpiry seconds: Int64) -> Duration {
        guard seconds > 0 else {
            return .seconds(min(max(-seconds / expiredDivisor, expiredSeconds.lowerBound), expiredSeconds.upperBound))
        }
        let hasTimeForTwo: Bool = seconds > 2 * expiredSeconds.lowerBound
        return .seconds(hasTimeForTwo ? seconds / 2 : seconds)
    }
}
