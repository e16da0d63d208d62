import HashTreeCollections

/// The revocations of one part of all ids, and a filter in front of them.
struct RevocationPart: Sendable {
    private(set) var compact = CompactRevocations()
    private(set) var whole: TreeDictionary<String, RevocationRecord> = .init()
    private var filter = RevocationFilter()

    var count: Int { compact.count + whole.count }

    /// False when it is certain that there is no such record.
    func mayContain(_ key: RevocationKey) -> Bool { filter.mayContain(key.hash) }

    func contains(_ key: RevocationKey) -> Bool {
        if let id = key.compact, compact[id] != nil { return true }
        return !whole.isEmpty && whole[key.tokenID] != nil
    }

    /// Instead of whatever is stored for this id, in whichever form.
    ///
    /// - Parameter hash: that of the id's key.
    mutating func insert(_ id: CompactTokenID, _ entry: CompactRevocation, hash: UInt64) {
        note(hash)
        compact.put(entry, for: id, hash: hash)
        if !whole.isEmpty { whole[id.text] = nil }
    }

    mutating func insert(_ record: RevocationRecord, _ key: RevocationKey) {
        note(key.hash)
        whole[key.tokenID] = record
        if let id = key.compact { compact.remove(id) }
    }

    /// All compact records at once, of a part that has none. Where an id is kept whole already, that record counts.
    mutating func fill(with elements: [CompactRevocations.Element]) {
        precondition(compact.count == 0, "a part is filled once")
        let hashes = elements.map { RevocationKey.hash($0.key) }
        compact = CompactRevocations(elements, hashes: hashes)
        for id in whole.keys.compactMap(CompactTokenID.init) { compact.remove(id) }
        makeFilter(compactHashes: hashes)
    }

    mutating func remove(_ key: RevocationKey) {
        if let id = key.compact { compact.remove(id) }
        if !whole.isEmpty { whole[key.tokenID] = nil }
    }

    /// Before the record is stored, so that there is none that the filter does not know.
    private mutating func note(_ hash: UInt64) {
        if filter.room == 0 { makeFilter(compactHashes: compact.map { RevocationKey.hash($0.key) }) }
        filter.insert(hash)
    }

    private mutating func makeFilter(compactHashes: [UInt64]) {
        filter = RevocationFilter(twice: compactHashes.count + whole.count + 1)
        for hash in compactHashes { filter.insert(hash) }
        for text in whole.keys { filter.insert(RevocationKey(text).hash) }
    }
}
