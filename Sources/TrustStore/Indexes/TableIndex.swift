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

    func entry(of record: Record) -> IndexEntry? { rank(record).map { IndexEntry(rank: $0, key: record.rowKey) } }
}

struct IndexRank: Sendable, Comparable {
    let major: Int64
    let minor: Int64

    init(_ major: Int64, _ minor: Int64 = 0) {
        self.major = major
        self.minor = minor
    }

    /// For lookups by equality. The hash differs between processes, so the order of two different strings must not affect a result.
    init(hashing text: String) { self.init(Int64(text.hashValue)) }

    /// The records with one text form a group, which is sorted by `minor`.
    init(hashing text: String, then minor: Int64) { self.init(Int64(text.hashValue), minor) }

    static func < (first: IndexRank, second: IndexRank) -> Bool {
        (first.major, first.minor) < (second.major, second.minor)
    }
}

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
    private var counts: [String: Int] = [:]

    subscript(name: String) -> SortedTree<IndexEntry> { trees[name] ?? SortedTree() }

    func count(of name: String) -> Int { counts[name] ?? 0 }

    /// Fills an empty index. This is several times faster than inserting the entries one by one, and leaves the nodes full.
    mutating func build(_ name: String, from entries: consuming [IndexEntry]) {
        var sorted: [IndexEntry] = entries
        guard !sorted.isEmpty else { return }
        sorted.sort()
        var tree = SortedTree<IndexEntry>()
        for entry in sorted { tree.insert(entry) }
        (trees[name], counts[name]) = (tree, sorted.count)
    }

    mutating func replace(_ old: IndexEntry?, with new: IndexEntry?, in name: String) {
        guard old != new else { return }
        if let old { trees[name]?.remove(old) }
        if let new { trees[name, default: SortedTree()].insert(new) }
        counts[name, default: 0] += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
        if counts[name] == 0 { (trees[name], counts[name]) = (nil, nil) }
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
        return AnySequence(walk.lazy.compactMap { table[$0.key] })
    }

    /// The records that follow `last` in the index, or all records if it is nil.
    func records<Record: TableRow>(_ index: TableIndex<Record>, after last: Record?, isDescending: Bool = false)
        -> AnySequence<Record>
    where Record.Key == String {
        guard let edge: IndexEntry = last.flatMap(index.entry) else {
            return records(index, isDescending: isDescending)
        }
        return records(index, isDescending: isDescending) { isDescending ? $0 < edge : edge < $0 }
    }

    /// The records with exactly this rank, sorted by key.
    func records<Record: TableRow>(_ index: TableIndex<Record>, at rank: IndexRank) -> [Record]
    where Record.Key == String {
        Array(records(index) { $0.rank >= rank }.lazy.prefix { index.rank($0) == rank })
    }

    /// The records whose rank has this major part, beginning after `edge`.
    func records<Record: TableRow>(
        _ index: TableIndex<Record>, inGroup major: Int64, after edge: IndexEntry? = nil, isDescending: Bool = false
    ) -> AnySequence<Record> where Record.Key == String {
        let table: TreeDictionary<String, Record> = self[Record.self]
        return AnySequence(
            entries(of: index.name, inGroup: major, after: edge, isDescending: isDescending).compactMap {
                table[$0.key]
            })
    }

    /// The same without the records, which is much faster.
    func entries(of name: String, inGroup major: Int64, after edge: IndexEntry? = nil, isDescending: Bool = false)
        -> LazyPrefixWhileSequence<SortedTree<IndexEntry>.Walk>
    {
        let walk: SortedTree<IndexEntry>.Walk =
            isDescending
            ? indexes[name].descending { entry in edge.map { entry < $0 } ?? (entry.rank.major <= major) }
            : indexes[name].ascending { entry in edge.map { $0 < entry } ?? (entry.rank.major >= major) }
        return walk.lazy.prefix { $0.rank.major == major }
    }

    /// The first record for each major part of a rank. The time depends on the number of groups, and not on their size.
    func firstOfEachGroup<Record: TableRow>(_ index: TableIndex<Record>) -> [Record] where Record.Key == String {
        let tree: SortedTree<IndexEntry> = indexes[index.name]
        var found: [Record] = []
        var walk: SortedTree<IndexEntry>.Walk = tree.ascending()
        while let entry: IndexEntry = walk.next() {
            if let record: Record = self[Record.self][entry.key] { found.append(record) }
            walk = tree.ascending { $0.rank.major > entry.rank.major }
        }
        return found
    }

    /// The records whose rank is below `limit`, in the order of the index.
    func records<Record: TableRow>(_ index: TableIndex<Record>, below limit: Int64) -> AnySequence<Record>
    where Record.Key == String {
        AnySequence(records(index).lazy.prefix { index.rank($0)?.major ?? limit < limit })
    }
}
