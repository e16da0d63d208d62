import HashTreeCollections

/// The tables that have no property of their own in `TrustState`.
struct OtherTables: Sendable, Equatable {
    private var tables: [StateCollection: any OtherTable] = [:]

    subscript<Record: TableRow>(type: Record.Type) -> TreeDictionary<Record.Key, Record> {
        get { (tables[Record.collection] as? Table<Record>)?.records ?? .init() }
        set { tables[Record.collection] = newValue.isEmpty ? nil : Table(records: newValue) }
    }

    static func == (left: OtherTables, right: OtherTables) -> Bool {
        guard left.tables.count == right.tables.count else { return false }
        return left.tables.allSatisfy { collection, table in
            guard let counterpart = right.tables[collection] else { return false }
            return table.isEqual(counterpart)
        }
    }

    private struct Table<Record: TableRow>: OtherTable {
        let records: TreeDictionary<Record.Key, Record>

        func isEqual(_ other: any OtherTable) -> Bool { (other as? Self)?.records == records }
    }
}

/// Hides the record type of a table, so that one dictionary can hold all tables.
private protocol OtherTable: Sendable {
    func isEqual(_ other: any OtherTable) -> Bool
}
