import Bodies
import Crypto
import HashTreeCollections
import Raft
import Synchronization
import TrustStore

/// Caches the parts of a list of expiries that require reading a whole table.
final class ExpiryCache: Sendable {
    /// The maximum age of cached totals. They can count an expired item for this long.
    private static let secondsMax: Int64 = 10

    private struct CertificateOrder: Sendable {
        let table: TreeDictionary<String, TrustedCertificateRecord>
        let places: [ExpiringItem.Place]
    }

    private struct CachedTotals: Sendable {
        let index: LogIndex
        let filter: ExpiryList.Filter
        let countedAt: Int64
        let totals: ExpiryTotals
    }

    private let order: Mutex<CertificateOrder?> = Mutex(nil)
    private let latestTotals: Mutex<CachedTotals?> = Mutex(nil)

    /// Returns the sorted positions of all certificates. The state has no such index, because it does not parse them.
    func certificatePlaces(in state: TrustState) -> [ExpiringItem.Place] {
        // The comparison is fast because a state shares all unchanged storage with the previous state.
        if let cached = order.withLock({ $0 }), cached.table == state.certificates { return cached.places }
        let places: [ExpiringItem.Place] = state.certificates.values.map { record in
            ExpiringItem.Place(
                end: CertificateEnd.seconds(ofDER: record.certificate) ?? .max,
                kind: ExpiringItem.Kind.certificate.rawValue, id: record.fingerprint)
        }.sorted()
        order.withLock { $0 = CertificateOrder(table: state.certificates, places: places) }
        return places
    }

    /// All pages of one listing share the result, while the log stays at this index.
    func totals(of list: ExpiryList, at index: LogIndex) -> ExpiryTotals {
        if let cached = latestTotals.withLock({ $0 }), cached.index == index, cached.filter == list.filter,
            (0..<Self.secondsMax).contains(list.now - cached.countedAt)
        {
            return cached.totals
        }
        let totals = ExpiryTotals(of: list)
        latestTotals.withLock {
            $0 = CachedTotals(index: index, filter: list.filter, countedAt: list.now, totals: totals)
        }
        return totals
    }
}
