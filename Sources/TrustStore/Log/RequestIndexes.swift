import Raft

/// Maps the ID of each remembered request to the index of the log entry that handled it.
///
/// It uses flat hash tables, where a lookup takes one memory access and a tree takes four. There are many tables, so
/// that copy-on-write copies only a few IDs.
struct RequestIndexes: Sendable, Equatable {
    /// A power of two.
    private static let tablesCount = 128

    /// Empty while no ID is stored.
    private var tables: [[RequestID: LogIndex]] = []
    private(set) var count = 0

    subscript(id: RequestID) -> LogIndex? { tables.isEmpty ? nil : tables[Self.tableNumber(id)][id] }

    mutating func put(_ index: LogIndex, for id: RequestID) {
        if tables.isEmpty { tables = Array(repeating: [:], count: Self.tablesCount) }
        let replaced: LogIndex? = tables[Self.tableNumber(id)].updateValue(index, forKey: id)
        if replaced == nil { count += 1 }
    }

    mutating func remove(_ id: RequestID) {
        guard !tables.isEmpty else { return }
        let removed: LogIndex? = tables[Self.tableNumber(id)].removeValue(forKey: id)
        guard removed != nil else { return }
        count -= 1
        if count == 0 { tables = [] }
    }

    private static func tableNumber(_ id: RequestID) -> Int {
        Int(truncatingIfNeeded: id.high ^ id.low) & (tablesCount - 1)
    }
}
