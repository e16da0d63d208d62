import HashTreeCollections

/// Fills a table with stored rows. The member rejects requests until the last one is loaded.
struct TokenTableLoader {
    private var packed = PackedTokens()
    /// The unsorted entries of each index, by the raw value of the index.
    private var entries = [[TokenIndex.Entry]](repeating: [], count: TokenIndex.allCases.count)
    private var profiles: TreeDictionary<[UInt8], TokenProfile> = .init()
    /// The profiles of rows that the fast parser `APIKeyRow` has read, keyed by the text that those rows share.
    private var rowProfiles: TreeDictionary<[UInt8], TokenProfile> = .init()

    /// Returns false if no earlier row had the same profile. The caller must then parse the row as JSON.
    mutating func insert(_ row: APIKeyRow) -> Bool {
        guard let profile: TokenProfile = rowProfiles[row.shared], let record = row.record(like: profile.template)
        else { return false }
        append(record, profile)
        return true
    }

    /// - Parameter row: the same record, if `APIKeyRow` could read it. Later rows can then reuse its profile.
    mutating func insert(_ record: NamedTokenRecord, from row: APIKeyRow?) {
        if let row { return append(record, rowProfiles.shared(row.shared, for: record)) }
        append(record, profiles.shared(TokenProfile.identity(of: record), for: record))
    }

    /// Sorts the entries of each index and builds the table. Throws if two rows have the same ID.
    mutating func finish() throws(StateLoadError) -> TokenTable {
        let packed: PackedTokens = packed
        // Rows usually arrive in this order already.
        let byID: [UInt32] = (0..<packed.slotCount).sorted {
            packed.sortKey(of: $0).id.lexicographicallyPrecedes(packed.sortKey(of: $1).id)
        }
        for (slot, next) in zip(byID, byID.dropFirst()) where packed.sortKey(of: slot).id == packed.sortKey(of: next).id
        {
            throw .misplaced(collection: .namedTokens, key: packed[slot]?.id ?? "")
        }
        // Every token that is not an API key has a status index.
        let apiKeyCount: Int = byID.count - entries[TokenIndex.statusIndex.rawValue].count
        let byCreation: [TokenIndex.Entry] = sorted(.creation, ties: byID)
        let slotsByCreation: [UInt32] = byCreation.map(\.slot)
        let trees: [SortedTree<TokenIndex.Entry>] = TokenIndex.allCases.map { index in
            if index == .creation { return SortedTree(sorted: byCreation) }
            let ties: [UInt32] = index.ignoresCreation ? byID : slotsByCreation
            return SortedTree(sorted: sorted(index, ties: ties))
        }
        return TokenTable(packed, trees: trees, apiKeyCount: apiKeyCount)
    }

    private mutating func append(_ record: NamedTokenRecord, _ profile: TokenProfile) {
        let slot: UInt32 = packed.slotCount
        TokenIndex.forEachRank(of: record) { entries[$0.rawValue].append(.init(rank: $1, slot: slot)) }
        packed.append(TokenProfile.pack(record), profile)
    }

    /// Sorts without reading the records, by replacing each slot with its position in `ties` meanwhile.
    ///
    /// - Parameter ties: all slots, in the order that entries of equal rank must have.
    private mutating func sorted(_ index: TokenIndex, ties: [UInt32]) -> [TokenIndex.Entry] {
        var list: [TokenIndex.Entry] = exchange(&entries[index.rawValue], with: [])
        guard list.count > 1 else { return list }
        var positions = [UInt32](repeating: 0, count: ties.count)
        for (position, slot) in ties.enumerated() { positions[Int(slot)] = UInt32(position) }
        for place in list.indices { list[place].slot = positions[Int(list[place].slot)] }
        list.sort { ($0.rank, $0.slot) < ($1.rank, $1.slot) }
        for place in list.indices { list[place].slot = ties[Int(list[place].slot)] }
        return list
    }
}
