/// Buffers the newest compact revocations in flat arrays before they move to the parts of the `RevocationTable`.
///
/// Changing a state that a reader retains requires a copy. Here, that copies a small filter and the newest run. In a
/// part, it would copy a large filter and a path through a tree, and update a reference count for each branch.
struct RecentRevocations: Sendable {
    /// On average, 32 for each part of the table.
    static let countMax = 2_048
    static let runLength = 64

    /// The full runs, which all copies share.
    private var runs: [[CompactRevocations.Element]] = []
    private var newest: [CompactRevocations.Element] = []
    private var filter = RevocationFilter()

    var count: Int { runs.count * Self.runLength + newest.count }
    var isFull: Bool { count == Self.countMax }
    var elements: some Sequence<CompactRevocations.Element> { (runs + [newest]).joined() }

    /// False if the record is definitely absent.
    func mayContain(_ key: RevocationKey) -> Bool { filter.mayContain(key.hash) }

    subscript(key: RevocationKey) -> CompactRevocation? {
        guard mayContain(key), let id = key.compact else { return nil }
        // A revocation is usually looked up right after it was stored.
        if let found = newest.first(where: { $0.key == id }) { return found.value }
        for run in runs.reversed() {
            if let found = run.first(where: { $0.key == id }) { return found.value }
        }
        return nil
    }

    /// The buffer must not be full, and the ID must not be stored anywhere yet.
    ///
    /// - Parameter hash: The hash of the ID's key.
    mutating func append(_ id: CompactTokenID, _ entry: CompactRevocation, hash: UInt64) {
        // The filter has room for twice the given number of IDs, which is a full buffer.
        if count == 0 { filter = RevocationFilter(twice: Self.countMax / 2) }
        filter.insert(hash)
        if newest.count == Self.runLength { runs.append(exchange(&newest, with: [])) }
        newest.reserveCapacity(Self.runLength)
        newest.append((id, entry))
    }
}
