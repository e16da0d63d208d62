import Raft

/// Which entry answered each request that is remembered.
///
/// Plain tables, in which a look costs one place in memory where a tree has four. Many of them, so that a change of a copy copies few
/// ids.
struct RequestIndexes: Sendable, Equatable {
    /// A power of two.
    private static let tablesCount = 128

    /// None while there is no id.
    private var tables: [[RequestID: LogIndex]] = []
    private(set) var count = 0

    subscript(id: RequestID) -> LogIndex? { tables.isEmpty ? nil : tables[Self.place(id)][id] }

    mutating func put(_ index: LogIndex, for id: RequestID) {
        if tables.isEmpty { tables = Array(repeating: [:], count: Self.tablesCount) }
        if tables[Self.place(id)].updateValue(index, forKey: id) == nil { count += 1 }
    }

    mutating func remove(_ id: RequestID) {
        guard !tables.isEmpty, tables[Self.place(id)].removeValue(forKey: id) != nil else { return }
        count -= 1
        if count == 0 { tables = [] }
    }

    private static func place(_ id: RequestID) -> Int { Int(truncatingIfNeeded: id.high ^ id.low) & (tablesCount - 1) }
}
