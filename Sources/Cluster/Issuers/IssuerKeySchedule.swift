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
    }

    /// Limits the resources that unresponsive issuers can tie up.
    static let concurrentMax = 4
    /// The delay after the first failure. It doubles with each further failure, up to the issuer's refresh interval.
    static let retrySecondsMin: Int64 = 10

    private var entries: [String: Entry] = [:]

    /// - Parameter time: Unix seconds.
    mutating func follow(_ issuers: some Sequence<IssuerRecord>, time: Int64, now: MonotonicInstant) {
        var former = entries
        entries = [:]
        for issuer in issuers where issuer.source != .file {
            var entry = former.removeValue(forKey: issuer.name)
            if entry?.sourceVersion != issuer.sourceVersion {
                let age = issuer.fetchedAt.map { time - $0 } ?? issuer.refreshSeconds
                entry = Entry(
                    sourceVersion: issuer.sourceVersion,
                    dueAt: now + .seconds(min(max(issuer.refreshSeconds - age, 0), issuer.refreshSeconds)))
            }
            entry?.isAsked = issuer.fetch.isAsked
            entries[issuer.name] = entry
        }
    }

    /// Returns the issuers to fetch now, most overdue first.
    mutating func begin(now: MonotonicInstant) -> [String] {
        let room = Self.concurrentMax - entries.values.count(where: \.isUnderWay)
        let due = entries.filter { !$0.value.isUnderWay && ($0.value.isAsked || $0.value.dueAt <= now) }
            .sorted { ($0.value.dueAt, $0.key) < ($1.value.dueAt, $1.key) }.prefix(max(0, room)).map(\.key)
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
        entry.failures = succeeded ? 0 : entry.failures + 1
        let retry = Self.retrySecondsMin << Int64(min(max(entry.failures - 1, 0), 20))
        let seconds = succeeded ? issuer.refreshSeconds : min(issuer.refreshSeconds, retry)
        entry.dueAt = now + .milliseconds(Int64(Double(seconds * 1_000) * (1 - 0.1 * chance)))
        entries[issuer.name] = entry
    }
}
