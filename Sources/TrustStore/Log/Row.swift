import HashTreeCollections
import Raft

/// A record that is stored as one row under its own key.
protocol Row: Record {
    static var collection: StateCollection { get }
    var rowKey: String { get }
    /// Stores the record in the in-memory state.
    func put(into state: inout TrustState)
    /// Lets a record save the index of the log entry that stores it.
    mutating func willBeStored(by index: LogIndex)
}

extension Row {
    mutating func willBeStored(by index: LogIndex) {}
}

/// A row that belongs to a table of the state. Tables that are read in every verification have their own `TrustState`
/// property. Other rows only need to declare their collection.
protocol TableRow: Row {
    associatedtype Key: RowKey
    var key: Key { get }
    /// The table's own property. Nil stores the table in `OtherTables`.
    static var table: WritableKeyPath<TrustState, TreeDictionary<Key, Self>>? { get }
    static var indexes: [TableIndex<Self>] { get }
}

/// The key of a table, which has a string form for its stored rows.
protocol RowKey: Hashable, Sendable {
    var rowKey: String { get }
}

extension String: RowKey {
    var rowKey: String { self }
}

extension MemberID: RowKey {
    var rowKey: String { description }
}

extension TableRow {
    static var table: WritableKeyPath<TrustState, TreeDictionary<Key, Self>>? { nil }
    static var indexes: [TableIndex<Self>] { [] }
    var rowKey: String { key.rowKey }
    func put(into state: inout TrustState) { state.set(self, for: key) }
}

extension TrustState {
    /// The table of a record type. Change it through `set`, which also updates its indexes.
    subscript<Record: TableRow>(type: Record.Type) -> TreeDictionary<Record.Key, Record> {
        get {
            guard let table = Record.table else { return others[type] }
            return self[keyPath: table]
        }
        set {
            if let table = Record.table {
                self[keyPath: table] = newValue
            } else {
                others[type] = newValue
            }
        }
    }

    /// Nil removes the record. This is compiled once for all tables, because specializing the tree code takes the
    /// optimizer seconds for each record type.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func set<Record: TableRow>(_ record: Record?, for key: Record.Key) { update(record, for: key) }

    /// Only the tables that change with each suspension get specialized code. Swift 6.3 crashes if `set` asks for that.
    @inline(never)
    @specialized(where Record == SuspensionRecord)
    @specialized(where Record == TrustChangeRecord)
    private mutating func update<Record: TableRow>(_ record: Record?, for key: Record.Key) {
        if !Record.indexes.isEmpty {
            let old: Record? = self[Record.self][key]
            for index in Record.indexes {
                indexes.replace(index.entry(of: old), with: index.entry(of: record), in: index.name)
            }
        }
        self[Record.self][key] = record
    }
}
