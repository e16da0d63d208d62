/// The newest compact revocations, side by side, before they go to their parts.
///
/// Each change of a state that a reader keeps begins with a copy. Of these it is one run of bytes; of a part it is the
/// filter and a path through a tree, with a reference counted for each branch.
struct RecentRevocations: Sendable {
    /// Ten kilobytes, and four for each part.
    static let countMax = 256

    private(set) var elements: [CompactRevocations.Element] = []
    private var filter = RevocationFilter()

    var isFull: Bool { elements.count == Self.countMax }

    /// False when it is certain that there is no such record.
    func mayContain(_ key: RevocationKey) -> Bool { filter.mayContain(key.hash) }

    subscript(key: RevocationKey) -> CompactRevocation? {
        guard mayContain(key), let id = key.compact else { return nil }
        return elements.first { $0.key == id }?.value
    }

    /// Needs room, and an id that is stored nowhere.
    ///
    /// - Parameter hash: that of the id's key.
    mutating func append(_ id: CompactTokenID, _ entry: CompactRevocation, hash: UInt64) {
        if elements.isEmpty { filter = RevocationFilter(twice: Self.countMax) }
        filter.insert(hash)
        elements.append((id, entry))
    }
}
