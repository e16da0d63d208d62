import Bodies
import Tokens

/// How many items a list of expiries has, and how many of them expire in each coming week.
struct ExpiryTotals: Sendable {
    private static let weekSeconds: Int64 = 7 * 86_400
    private static let weeksCount: Int = 53

    private(set) var count: Int64 = 0
    private(set) var weeks: [(renewed: Int64, other: Int64)] = Array(repeating: (0, 0), count: weeksCount)

    /// Reads the whole list, and keeps none of its items.
    init(of list: ExpiryList) {
        for item in list.candidates() where list.isListed(item) {
            count += 1
            let isRevokedCertificate: Bool = item.kind == .certificate && item.status == .revoked
            guard let endsAt = item.endsAt, endsAt > list.now, !isRevokedCertificate
            else { continue }
            let week = Int((endsAt - list.now) / Self.weekSeconds)
            guard weeks.indices.contains(week) else { continue }
            if item.isRenewed { weeks[week].renewed += 1 } else { weeks[week].other += 1 }
        }
    }
}
