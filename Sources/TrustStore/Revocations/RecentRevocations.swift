/// The newest compact revocations, side by side, before they go to their parts.
///
/// Each change of a state that a reader keeps begins with a copy. Of these it is a small filter and the newest run; of a part it is a
/// large filter and a path through a tree, with a reference counted for each branch.
struct RecentRevocations: Sendable {
    /// Thirty-two for each part.
    static let countMax = 2_048
    static let runLength = 64

    /// Full ones, which every copy shares.
    private var runs: [[CompactRevocations.Element]] = []
    private var newest: [CompactRevocations.Element] = []
    private var filter = RevocationFilter()

    var count: Int { runs.count * Self.runLength + newest.count }
    var isFull: Bool { count == Self.countMax }
    var elements: some Sequence<CompactRevocations.Element> { (runs + [newest]).joined() }

    /// False when it is certain that there is no such record.
    func mayContain(_ key: RevocationKey) -> Bool { filter.mayContain(key.hash) }

    subscript(key: RevocationKey) -> CompactRevocation? {
        guard mayContain(key), let id = key.compact else { return nil }
        for run in runs {
            if let found = run.first(where: { $0.key == id }) { return found.value }
        }
        return newest.first { $0.key == id }?.value
    }

    /// Needs room, and an id that is stored nowhere.
    ///
    /// - Parameter hash: that of the id's key.
    mutating func append(_ id: CompactTokenID, _ entry: CompactRevocation, hash: UInt64) {
        if count == 0 { filter = RevocationFilter(twice: Self.countMax / 2) }
        filter.insert(hash)
        if newest.count == Self.runLength { runs.append(exchange(&newest, with: [])) }
        newest.reserveCapacity(Self.runLength)
        newest.append((id, entry))
    }
}
