import HashTreeCollections

/// The stored tokens by ID, with their indexes. A copy shares everything that has not changed since.
///
/// Every verifier holds up to a million API keys, so records are packed, and indexes refer to them by slot number.
/// Slot numbers differ between members, and must not affect a result.
package struct TokenTable: Sendable {
    /// The rank of a record in one index.
    private struct Placement: Equatable {
        let index: TokenIndex
        let rank: Int64
    }

    /// A profile holds the values that many records share. The table looks profiles up in a cache, which it empties
    /// when it reaches this size. Existing records keep their profiles.
    static let profilesMax: Int = 8_192

    private var packed = PackedTokens()
    /// By the raw value of the index. It is empty until the first record arrives.
    private var trees: [SortedTree<TokenIndex.Entry>] = []
    private var freeSlots = SortedTree<UInt32>()
    private var profiles: TreeDictionary<[UInt8], TokenProfile> = .init()
    package private(set) var count: Int = 0
    private(set) var apiKeyCount: Int = 0

    init() {}

    /// - Parameter packed: has no free slots.
    init(_ packed: PackedTokens, trees: [SortedTree<TokenIndex.Entry>], apiKeyCount: Int) {
        self.packed = packed
        self.trees = trees
        count = Int(packed.slotCount)
        self.apiKeyCount = apiKeyCount
    }

    package var isEmpty: Bool { count == 0 }

    /// All records in no particular order. The sequence is lazy.
    package var values: AnySequence<NamedTokenRecord> {
        AnySequence((0..<packed.slotCount).lazy.compactMap { packed[$0] })
    }

    /// The prefixes of the generated API keys. This visits every record, but unpacks none.
    package var apiKeyPrefixes: Set<String> { packed.apiKeyPrefixes }

    package subscript(id: String) -> NamedTokenRecord? { slot(of: id).flatMap { packed[$0] } }

    package func contains(_ id: String) -> Bool { slot(of: id) != nil }

    /// Nil removes the record.
    mutating func set(_ record: NamedTokenRecord?, for id: String) {
        if trees.isEmpty { trees = TokenIndex.allCases.map { _ in SortedTree() } }
        let usedSlot: UInt32? = slot(of: id)
        guard usedSlot != nil || record != nil else { return }
        let old: NamedTokenRecord? = usedSlot.flatMap { packed[$0] }
        let slot: UInt32 = usedSlot ?? nextFreeSlot
        let before: [Placement] = Self.placements(of: old)
        let after: [Placement] = Self.placements(of: record)
        // The creation time breaks ties, so a new one moves the record even where its rank stays.
        let movesEverywhere: Bool = old?.createdAt != record?.createdAt

        // An index compares the packed records, so entries are removed before the record changes, and added afterwards.
        for placement in before where movesEverywhere || !after.contains(placement) {
            trees[placement.index.rawValue].remove(.init(rank: placement.rank, slot: slot)) { [packed] in
                packed.precedes($0, $1, in: placement.index)
            }
        }
        store(record, in: slot)
        for placement in after where movesEverywhere || !before.contains(placement) {
            trees[placement.index.rawValue].insert(.init(rank: placement.rank, slot: slot)) { [packed] in
                packed.precedes($0, $1, in: placement.index)
            }
        }
        if old != nil { count -= 1 }
        if record != nil { count += 1 }
        if old?.apiKey != nil { apiKeyCount -= 1 }
        if record?.apiKey != nil { apiKeyCount += 1 }
    }

    private var nextFreeSlot: UInt32 { freeSlots.first { _ in true } ?? packed.slotCount }

    /// The records whose rank is in the range. The sequence is lazy.
    ///
    /// - Parameter last: continues after this record. It requires `creation`, or a range of one rank.
    func records(
        _ index: TokenIndex, in ranks: ClosedRange<Int64> = .min ... .max, after last: NamedTokenRecord? = nil,
        isDescending: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        /// Whether the entry is at or after the start of the walk, in the direction of the walk.
        func isReached(_ entry: TokenIndex.Entry) -> Bool {
            if entry.rank < ranks.lowerBound { return isDescending }
            if entry.rank > ranks.upperBound { return !isDescending }
            guard let last else { return true }
            let key: PackedTokens.SortKey = packed.sortKey(of: entry.slot)
            if key.createdAt < last.createdAt { return isDescending }
            if key.createdAt > last.createdAt { return !isDescending }
            if isDescending { return key.id.lexicographicallyPrecedes(last.id.utf8) }
            return last.id.utf8.lexicographicallyPrecedes(key.id)
        }
        let walk = isDescending ? tree(index).descending(from: isReached) : tree(index).ascending(from: isReached)
        return walk.records(while: { ranks.contains($0.rank) }, { [packed] in packed[$0.slot] })
    }

    /// The records that follow this rank and ID in an index that `ignoresCreation`. The sequence is lazy.
    func records(_ index: TokenIndex, from rank: Int64, afterID id: String) -> AnySequence<NamedTokenRecord> {
        let walk = tree(index).ascending { entry in
            guard entry.rank == rank else { return entry.rank > rank }
            return id.utf8.lexicographicallyPrecedes(packed.sortKey(of: entry.slot).id)
        }
        return walk.records { [packed] in packed[$0.slot] }
    }

    func has(_ index: TokenIndex, in ranks: ClosedRange<Int64>) -> Bool {
        guard let entry = tree(index).first(from: { $0.rank >= ranks.lowerBound }) else { return false }
        return ranks.contains(entry.rank)
    }

    /// Counts without unpacking the records, and stops at `limit`.
    func count(_ index: TokenIndex, at rank: Int64, upTo limit: Int) -> Int {
        tree(index).ascending { $0.rank >= rank }.lazy.prefix { $0.rank == rank }.prefix(limit).count { _ in true }
    }

    /// Counts the records up to this rank without unpacking them.
    func count(_ index: TokenIndex, through rank: Int64) -> Int {
        tree(index).ascending { _ in true }.lazy.prefix { $0.rank <= rank }.count { _ in true }
    }

    /// The time depends on the number of ranks, and not on the number of records.
    func firstOfEachRank(_ index: TokenIndex) -> [NamedTokenRecord] {
        let tree: SortedTree<TokenIndex.Entry> = tree(index)
        guard let first: TokenIndex.Entry = tree.first(from: { _ in true }) else { return [] }
        return sequence(first: first) { entry in tree.first { $0.rank > entry.rank } }.compactMap { packed[$0.slot] }
    }

    private func tree(_ index: TokenIndex) -> SortedTree<TokenIndex.Entry> {
        trees.isEmpty ? SortedTree() : trees[index.rawValue]
    }

    private func slot(of id: String) -> UInt32? {
        let rank: Int64 = TokenIndex.rank(id)
        let found: TokenIndex.Entry? = tree(.id).first { [packed] entry in
            guard entry.rank == rank else { return entry.rank > rank }
            return !packed.sortKey(of: entry.slot).id.lexicographicallyPrecedes(id.utf8)
        }
        guard let found, found.rank == rank, packed.sortKey(of: found.slot).id.elementsEqual(id.utf8) else {
            return nil
        }
        return found.slot
    }

    private mutating func store(_ record: NamedTokenRecord?, in slot: UInt32) {
        guard let record else {
            freeSlots.insert(slot)
            return packed.replace(slot, with: [], nil)
        }
        let profile: TokenProfile = profiles.shared(TokenProfile.identity(of: record), for: record)
        guard slot < packed.slotCount else { return packed.append(TokenProfile.pack(record), profile) }
        freeSlots.remove(slot)
        packed.replace(slot, with: TokenProfile.pack(record), profile)
    }

    private static func placements(of record: NamedTokenRecord?) -> [Placement] {
        guard let record else { return [] }
        var placements: [Placement] = []
        placements.reserveCapacity(TokenIndex.allCases.count)
        TokenIndex.forEachRank(of: record) { placements.append(Placement(index: $0, rank: $1)) }
        return placements
    }
}

extension TokenTable: Equatable {
    /// Compares the records in the order of each index.
    package static func == (one: TokenTable, other: TokenTable) -> Bool {
        one.count == other.count && one.apiKeyCount == other.apiKeyCount
            && TokenIndex.allCases.allSatisfy { one.records($0).elementsEqual(other.records($0)) }
    }
}

extension TreeDictionary<[UInt8], TokenProfile> {
    /// The profile with this identity. It is created from the record if there is none.
    mutating func shared(_ identity: [UInt8], for record: NamedTokenRecord) -> TokenProfile {
        if let known: TokenProfile = self[identity] { return known }
        if count >= TokenTable.profilesMax { self = .init() }
        let profile = TokenProfile(record)
        self[identity] = profile
        return profile
    }
}

extension PackedTokens {
    fileprivate func precedes(_ one: TokenIndex.Entry, _ other: TokenIndex.Entry, in index: TokenIndex) -> Bool {
        guard one.rank == other.rank else { return one.rank < other.rank }
        let first = sortKey(of: one.slot)
        let second = sortKey(of: other.slot)
        if !index.ignoresCreation, first.createdAt != second.createdAt { return first.createdAt < second.createdAt }
        return first.id.lexicographicallyPrecedes(second.id)
    }
}
