import Bodies

/// The expiring items that pass a filter, and their totals. All pages of one listing share it.
struct ExpirySelection: Sendable {
    private static let weekSeconds: Int64 = 7 * 86_400
    private static let weeksCount: Int = 53

    let kind: ExpiringItem.Kind?
    let about: String?
    let items: [ExpiringItem]
    /// How many items expire in each coming week.
    private(set) var weeks = [(renewed: Int64, other: Int64)](repeating: (0, 0), count: weeksCount)

    init(of all: [ExpiringItem], kind: ExpiringItem.Kind?, about: String?, at now: Int64) {
        self.kind = kind
        self.about = about
        items =
            kind == nil && about == nil
            ? all : all.filter { item in (kind.map { $0 == item.kind } ?? true) && (about.map(item.isAbout) ?? true) }
        for item in items {
            guard let end: Int64 = item.endsAt, case let week = Int((end - now) / Self.weekSeconds),
                weeks.indices.contains(week)
            else { continue }
            if item.isRenewed { weeks[week].renewed += 1 } else { weeks[week].other += 1 }
        }
    }
}
