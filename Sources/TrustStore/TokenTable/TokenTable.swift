import HashTreeCollections

/// The stored tokens by ID, with their indexes. A copy shares everything that has not changed since.
///
/// Every verifier holds up to a million API keys, so records are packed, and indexes refer to them by slot number.
/// Slot numbers differ between members, and must not affect a result.
package struct TokenTable: Sendable {
    /// When there are more profiles, the table forgets them. Records keep theirs.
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

    package subscript(id: String) -> NamedTokenRecord? { slot(of: id).flatMap { packed[$0] } }

    package func contains(_ id: String) -> Bool { slot(of: id) != nil }

    /// Nil removes the record.
    mutating func set(_ record: NamedTokenRecord?, for id: String) {
        if trees.isEmpty { trees = TokenIndex.allCases.map { _ in SortedTree() } }
        let known: UInt32? = slot(of: id)
        guard known != nil || record != nil else { return }
        let old: NamedTokenRecord? = known.flatMap { packed[$0] }
        let slot: UInt32 = known ?? freeSlots.first { _ in true } ?? packed.slotCount
        let before: [(TokenIndex, Int64)] = Self.ranks(old)
        let after: [(TokenIndex, Int64)] = Self.ranks(record)
        let moves: Bool = old?.createdAt != record?.createdAt
        for (index, rank) in before where moves || !after.contains(where: { $0 == (index, rank) }) {
            trees[index.rawValue].remove(.init(rank: rank, slot: slot)) { [packed] in packed.precedes($0, $1, in: index)
            }
        }
        store(record, in: slot)
        for (index, rank) in after where moves || !before.contains(where: { $0 == (index, rank) }) {
            trees[index.rawValue].insert(.init(rank: rank, slot: slot)) { [packed] in packed.precedes($0, $1, in: index)
            }
        }
        count += (record == nil ? 0 : 1) - (old == nil ? 0 : 1)
        apiKeyCount += (record?.apiKey == nil ? 0 : 1) - (old?.apiKey == nil ? 0 : 1)
    }

    /// The records whose rank is in the range. The sequence is lazy.
    ///
    /// - Parameter last: continues after this record. It requires `creation`, or a range of one rank.
    func records(
        _ index: TokenIndex, in ranks: ClosedRange<Int64> = .min ... .max, after last: NamedTokenRecord? = nil,
        isDescending: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        func isIncluded(_ entry: TokenIndex.Entry) -> Bool {
            guard ranks.contains(entry.rank) else { return (entry.rank < ranks.lowerBound) == isDescending }
            guard let last else { return true }
            let (createdAt, id): (Int64, ArraySlice<UInt8>) = packed.order(of: entry.slot)
            guard createdAt == last.createdAt else { return (createdAt < last.createdAt) == isDescending }
            return isDescending
                ? id.lexicographicallyPrecedes(last.id.utf8) : last.id.utf8.lexicographicallyPrecedes(id)
        }
        let walk = isDescending ? tree(index).descending(from: isIncluded) : tree(index).ascending(from: isIncluded)
        return AnySequence(walk.lazy.prefix { ranks.contains($0.rank) }.compactMap { packed[$0.slot] })
    }

    func has(_ index: TokenIndex, in ranks: ClosedRange<Int64>) -> Bool {
        tree(index).first { $0.rank >= ranks.lowerBound }.map { ranks.contains($0.rank) } ?? false
    }

    /// Counts without unpacking the records, and stops at `limit`.
    func count(_ index: TokenIndex, at rank: Int64, upTo limit: Int) -> Int {
        tree(index).ascending { $0.rank >= rank }.lazy.prefix { $0.rank == rank }.prefix(limit).count { _ in true }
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
        let found: TokenIndex.Entry? = tree(.id).first {
            $0.rank == rank ? !packed.order(of: $0.slot).id.lexicographicallyPrecedes(id.utf8) : $0.rank > rank
        }
        guard let found, found.rank == rank, packed.order(of: found.slot).id.elementsEqual(id.utf8) else { return nil }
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

    private static func ranks(_ record: NamedTokenRecord?) -> [(TokenIndex, Int64)] {
        guard let record else { return [] }
        var ranks: [(TokenIndex, Int64)] = []
        ranks.reserveCapacity(TokenIndex.allCases.count)
        TokenIndex.forEachRank(of: record) { ranks.append(($0, $1)) }
        return ranks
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
        let first = order(of: one.slot)
        let second = order(of: other.slot)
        guard index.ignoresCreation || first.createdAt == second.createdAt else {
            return first.createdAt < second.createdAt
        }
        return first.id.lexicographicallyPrecedes(second.id)
    }
}
