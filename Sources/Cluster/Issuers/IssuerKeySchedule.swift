import EventLoop
import Raft
import TrustStore

/// Decides when each issuer's keys are fetched. A pure value: the caller supplies the time and the randomness.
///
/// The owner periodically calls `follow` and then `begin`, fetches the issuers that `begin` returns, and reports each
/// result with `ended`.
struct IssuerKeySchedule {
    private struct Entry {
        /// When the issuer's source version changes, this entry is replaced and the fetch is rescheduled.
        let sourceVersion: LogIndex
        var dueAt: MonotonicInstant
        /// A member has seen an unknown key, so the fetch does not wait for the interval.
        var isAsked = false
        var isUnderWay = false
        /// The number of consecutive failures.
        var failures = 0

        func shouldBegin(now: MonotonicInstant) -> Bool { !isUnderWay && (isAsked || dueAt <= now) }
    }

    /// Limits the resources that unresponsive issuers can tie up.
    static let concurrentMax = 4
    /// The delay after the first failure. It doubles with each further failure, up to the issuer's refresh interval.
    static let retrySecondsMin: Int64 = 10
    /// Keeps the doubled delay from overflowing.
    private static let retryDoublingsMax = 20
    /// The largest share of a delay that jitter removes.
    private static let jitterMax: Double = 0.1

    private var entries: [String: Entry] = [:]

    /// Updates the schedule to match the current issuers.
    ///
    /// - Parameter time: Unix seconds.
    mutating func follow(_ issuers: some Sequence<IssuerRecord>, time: Int64, now: MonotonicInstant) {
        var previous = exchange(&entries, with: [:])
        for issuer in issuers where issuer.source != .file {
            var entry: Entry
            if let existing = previous.removeValue(forKey: issuer.name), existing.sourceVersion == issuer.sourceVersion
            {
                entry = existing
            } else {
                entry = Entry(sourceVersion: issuer.sourceVersion, dueAt: now + Self.firstDelay(for: issuer, at: time))
            }
            entry.isAsked = issuer.fetch.isAsked
            entries[issuer.name] = entry
        }
    }

    /// The rest of the refresh interval that began with the last recorded fetch.
    private static func firstDelay(for issuer: IssuerRecord, at time: Int64) -> Duration {
        let age: Int64 = issuer.fetchedAt.map { time - $0 } ?? issuer.refreshSeconds
        let remaining: Int64 = max(issuer.refreshSeconds - age, 0)
        return .seconds(min(remaining, issuer.refreshSeconds))
    }

    /// Returns the issuers to fetch now, most overdue first.
    mutating func begin(now: MonotonicInstant) -> [String] {
        let room: Int = max(0, Self.concurrentMax - entries.values.count(where: \.isUnderWay))
        let waiting = entries.filter { $0.value.shouldBegin(now: now) }
        let ordered = waiting.sorted { ($0.value.dueAt, $0.key) < ($1.value.dueAt, $1.key) }
        let due: [String] = ordered.prefix(room).map(\.key)
        for issuer in due { entries[issuer]?.isUnderWay = true }
        return due
    }

    /// Undoes `begin` for a fetch that could not start.
    mutating func putOff(_ issuer: String) { entries[issuer]?.isUnderWay = false }

    /// - Parameter chance: A random value in `0..<1`. This jitter spreads out the requests that many clusters send to
    ///   one issuer. It only makes a fetch earlier.
    mutating func ended(_ issuer: IssuerRecord, succeeded: Bool, now: MonotonicInstant, chance: Double) {
        guard var entry = entries[issuer.name], entry.sourceVersion == issuer.sourceVersion else { return }
        entry.isUnderWay = false
        var seconds: Int64 = issuer.refreshSeconds
        if succeeded {
            entry.failures = 0
        } else {
            let doublings: Int = min(entry.failures, Self.retryDoublingsMax)
            seconds = min(seconds, Self.retrySecondsMin << doublings)
            entry.failures += 1
        }
        let jitterFactor: Double = 1 - Self.jitterMax * chance
        entry.dueAt = now + .milliseconds(Int64(Double(seconds * 1_000) * jitterFactor))
        entries[issuer.name] = entry
    }
}
