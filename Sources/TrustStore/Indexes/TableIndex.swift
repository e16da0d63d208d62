import HashTreeCollections

/// A secondary index of a table. `TrustState.set` keeps it current.
///
/// Indexes exist only in memory and are rebuilt when the rows are loaded. They are not part of any format or digest.
struct TableIndex<Record: TableRow>: Sendable {
    /// Unique among all indexes.
    let name: String
    /// Records are sorted by this value, and then by their key. Nil leaves a record out of the index.
    let rank: @Sendable (Record) -> IndexRank?

    init(_ name: String, rank: @escaping @Sendable (Record) -> IndexRank?) {
        self.name = name
        self.rank = rank
    }

    func entry(of record: Record?) -> IndexEntry? {
        guard let record, let rank: IndexRank = rank(record) else { return nil }
        return IndexEntry(rank: rank, key: record.rowKey)
    }
}

/// The sort value of a record in an index. Records with the same `major` form a group, which `minor` sorts.
struct IndexRank: Sendable, Comparable {
    let major: Int64
    let minor: Int64

    init(_ major: Int64, _ minor: Int64 = 0) {
        self.major = major
        self.minor = minor
    }

    /// For lookups by equality. The hash differs between processes, so the order of two different strings must not affect a result.
    init(hashing text: String) { self.init(Int64(text.hashValue)) }

    static func < (first: IndexRank, second: IndexRank) -> Bool {
        (first.major, first.minor) < (second.major, second.minor)
    }
}

/// The position of one record in an index, with the key under which its table stores it.
struct IndexEntry: Sendable, Comparable {
    let rank: IndexRank
    let key: String

    static func < (first: IndexEntry, second: IndexEntry) -> Bool {
        first.rank == second.rank ? first.key < second.key : first.rank < second.rank
    }
}

/// The contents of all secondary indexes, by name.
struct TableIndexes: Sendable, Equatable {
    private var trees: [String: SortedTree<IndexEntry>] = [:]

    subscript(name: String) -> SortedTree<IndexEntry> { trees[name] ?? SortedTree() }

    mutating func replace(_ old: IndexEntry?, with new: IndexEntry?, in name: String) {
        guard old != new else { return }
        if let old { trees[name]?.remove(old) }
        if let new { trees[name, default: SortedTree()].insert(new) }
        if trees[name]?.isEmpty == true { trees[name] = nil }
    }
}

extension TrustState {
    /// A lazy walk along an index. Finding the start takes logarithmic time, and each record after it takes constant time.
    ///
    /// - Parameter isIncluded: selects the start, as in `SortedTree`.
    func records<Record: TableRow>(
        _ index: TableIndex<Record>, isDescending: Bool = false, from isIncluded: (IndexEntry) -> Bool = { _ in true }
    ) -> AnySequence<Record> where Record.Key == String {
        let tree: SortedTree<IndexEntry> = indexes[index.name]
        let table: TreeDictionary<String, Record> = self[Record.self]
        let walk = isDescending ? tree.descending(from: isIncluded) : tree.ascending(from: isIncluded)
        return walk.records { table[$0.key] }
    }

    /// The records that follow `last` in the index, or all records if it is nil.
    func records<Record: TableRow>(_ index: TableIndex<Record>, after last: Record?, isDescending: Bool = false)
        -> AnySequence<Record>
    where Record.Key == String {
        guard let edge: IndexEntry = index.entry(of: last) else {
            return records(index, isDescending: isDescending)
        }
        return records(index, isDescending: isDescending) { isDescending ? $0 < edge : edge < $0 }
    }

    /// The records with exactly this rank, sorted by key.
    func records<Record: TableRow>(_ index: TableIndex<Record>, at rank: IndexRank) -> [Record]
    where Record.Key == String {
        let table: TreeDictionary<String, Record> = self[Record.self]
        let walk = indexes[index.name].ascending { $0.rank >= rank }
        return Array(walk.records(while: { $0.rank == rank }, { table[$0.key] }))
    }

    /// The records whose rank has this major part.
    func records<Record: TableRow>(_ index: TableIndex<Record>, inGroup major: Int64) -> AnySequence<Record>
    where Record.Key == String {
        let table: TreeDictionary<String, Record> = self[Record.self]
        let walk = indexes[index.name].ascending { $0.rank.major >= major }
        return walk.records(while: { $0.rank.major == major }, { table[$0.key] })
    }

    /// Counts the records with exactly this rank without reading them, and stops at `limit`.
    func count<Record: TableRow>(_ index: TableIndex<Record>, at rank: IndexRank, upTo limit: Int) -> Int {
        indexes[index.name].ascending { $0.rank >= rank }.lazy.prefix { $0.rank == rank }.prefix(limit).count { _ in
            true
        }
    }

    /// The records whose rank is below `limit`, in the order of the index.
    func records<Record: TableRow>(_ index: TableIndex<Record>, below limit: Int64) -> AnySequence<Record>
    where Record.Key == String {
        let belowLimit = records(index).lazy.prefix { record in
            guard let rank: IndexRank = index.rank(record) else { return false }
            return rank.major < limit
        }
        return AnySequence(belowLimit)
    }
}
