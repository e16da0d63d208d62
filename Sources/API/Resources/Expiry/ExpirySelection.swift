import Bodies

/// The expiring items that pass a filter, and their totals. All pages of one listing share it.
struct ExpirySelection: Sendable {
    private static let weekSeconds: Int64 = 7 * 86_400
    private static let weeksCount: Int = 53

    let kind: ExpiringItem.Kind?
    /// The lowercase string that each item's name or ID contains. Nil does not filter.
    let about: String?
    let items: [ExpiringItem]
    /// How many items expire in each coming week.
    private(set) var weeks = [(renewed: Int64, other: Int64)](repeating: (0, 0), count: weeksCount)

    init(of all: [ExpiringItem], kind: ExpiringItem.Kind?, about: String?, at now: Int64) {
        self.kind = kind
        self.about = about
        let isFiltered = kind != nil || about != nil
        items = isFiltered ? all.filter { Self.admits($0, kind: kind, about: about) } : all
        for item in items {
            guard let endsAt = item.endsAt else { continue }
            let week = Int((endsAt - now) / Self.weekSeconds)
            guard weeks.indices.contains(week) else { continue }
            if item.isRenewed { weeks[week].renewed += 1 } else { weeks[week].other += 1 }
        }
    }

    private static func admits(_ item: ExpiringItem, kind: ExpiringItem.Kind?, about: String?) -> Bool {
        if let kind, item.kind != kind { return false }
        if let about, !item.isAbout(about) { return false }
        return true
    }
}
