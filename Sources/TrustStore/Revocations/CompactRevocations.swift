import HashTreeCollections

/// A map from token ID to compact revocation, stored in short lists without spare capacity. A copy shares every list
/// that has not changed since.
///
/// A tree of individual records would take twice their size, because most of its nodes hold only two or three. A list
/// is searched only for IDs that pass `RevocationFilter`.
struct CompactRevocations: Sendable, Sequence {
    typealias Element = (key: CompactTokenID, value: CompactRevocation)

    /// When the average list reaches this length, the number of lists doubles.
    private static let listLengthMax = 32

    /// Keyed by the low bits of the ID's hash.
    private var lists: TreeDictionary<Int, [Element]> = .init()
    /// A power of two.
    private var listsCount = 1
    private(set) var count = 0

    init() {}

    /// Allocates each list once, at its final size. If an ID appears twice, the last element wins.
    ///
    /// - Parameter hashes: The hashes of the elements' keys, in the same order.
    init(_ elements: [Element], hashes: [UInt64]) {
        while listsCount * Self.listLengthMax < elements.count { listsCount *= 2 }
        var lengths = [Int](repeating: 0, count: listsCount)
        for hash in hashes { lengths[place(hash)] += 1 }
        var filled = [[Element]](repeating: [], count: listsCount)
        for place in filled.indices { filled[place].reserveCapacity(lengths[place]) }
        // The filter avoids the search for a duplicate ID for nearly all elements.
        var seen = RevocationFilter(twice: elements.count)
        for (element, hash) in zip(elements, hashes) {
            if seen.mayContain(hash) {
                _ = Self.put(element, into: &filled[place(hash)])
            } else {
                seen.insert(hash)
                filled[place(hash)].append(element)
            }
        }
        count = filled.reduce(0) { $0 + $1.count }
        for (place, list) in filled.enumerated() where !list.isEmpty { lists[place] = list }
    }

    subscript(id: CompactTokenID) -> CompactRevocation? {
        lists[place(RevocationKey.hash(id))]?.first { $0.key == id }?.value
    }

    /// - Parameter hash: The hash of the ID's key.
    mutating func put(_ entry: CompactRevocation, for id: CompactTokenID, hash: UInt64) {
        if count == listsCount * Self.listLengthMax { split() }
        if Self.put((id, entry), into: &lists[place(hash), default: []]) { count += 1 }
    }

    mutating func remove(_ id: CompactTokenID) {
        let place = place(RevocationKey.hash(id))
        guard var list = lists[place], let position = list.firstIndex(where: { $0.key == id }) else { return }
        list.remove(at: position)
        lists[place] = list.isEmpty ? nil : list
        count -= 1
    }

    /// There is at most one, unless several revocations have the same place.
    func elements(at position: CompactPosition) -> [Element] {
        stride(from: position.listBits & (listsCount - 1), to: listsCount, by: 1 << CompactPosition.listBitsCount)
            .flatMap { lists[$0]?.filter(position.isOf) ?? [] }
    }

    func makeIterator() -> FlattenSequence<[[Element]]>.Iterator { Array(lists.values).joined().makeIterator() }

    private func place(_ hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (listsCount - 1) }

    /// - Returns: Whether the element's ID was not yet in the list.
    private static func put(_ element: Element, into list: inout [Element]) -> Bool {
        if let position = list.firstIndex(where: { $0.key == element.key }) {
            list[position] = element
            return false
        }
        // Reserve exactly one more slot, because `append` would double the capacity.
        list.reserveCapacity(list.count + 1)
        list.append(element)
        return true
    }

    private mutating func split() {
        let former = listsCount
        listsCount *= 2
        for lower in 0..<former {
            guard var list = lists.removeValue(forKey: lower) else { continue }
            let middle = list.partition { place(RevocationKey.hash($0.key)) != lower }
            lists[lower] = Array(list[..<middle])
            lists[lower + former] = Array(list[middle...])
        }
    }
}
