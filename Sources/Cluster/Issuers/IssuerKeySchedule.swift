import EventLoop
import Raft
import TrustStore

/// When each issuer is asked for its keys. A value: time and chance are given to it.
///
/// The owner calls `follow` and then `begin` now and then, fetches what `begin` names, and says with `ended` what came of it.
struct IssuerKeySchedule {
    private struct Entry {
        /// Another one by now is due by itself.
        let sourceVersion: LogIndex
        var dueAt: MonotonicInstant
        /// Who waits for a key that nobody knows yet waits for no interval.
        var isAsked = false
        var isUnderWay = false
        /// In a row.
        var failures = 0
    }

    /// A silent one holds up its own thread, and no more than so many of them.
    static let concurrentMax = 4
    /// After the first failure; it doubles with each further one, up to the issuer's own interval.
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

    /// The issuers that are asked now, the longest due first.
    mutating func begin(now: MonotonicInstant) -> [String] {
        let room = Self.concurrentMax - entries.values.count(where: \.isUnderWay)
        let due = entries.filter { !$0.value.isUnderWay && ($0.value.isAsked || $0.value.dueAt <= now) }
            .sorted { ($0.value.dueAt, $0.key) < ($1.value.dueAt, $1.key) }.prefix(max(0, room)).map(\.key)
        for issuer in due { entries[issuer]?.isUnderWay = true }
        return due
    }

    /// It could not begin after all.
    mutating func putOff(_ issuer: String) { entries[issuer]?.isUnderWay = false }

    /// - Parameter chance: from 0 up to 1. It spreads the members of many clusters that ask one issuer, and only ever makes a fetch earlier.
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
