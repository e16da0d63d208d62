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
        for hash in hashes { lengths[listNumber(hash)] += 1 }
        var filled = [[Element]](repeating: [], count: listsCount)
        for number in filled.indices { filled[number].reserveCapacity(lengths[number]) }

        // The filter avoids the search for a duplicate ID for nearly all elements.
        var seen = RevocationFilter(twice: elements.count)
        for (element, hash) in zip(elements, hashes) {
            if seen.mayContain(hash) {
                _ = Self.put(element, into: &filled[listNumber(hash)])
            } else {
                seen.insert(hash)
                filled[listNumber(hash)].append(element)
            }
        }
        count = filled.reduce(0) { $0 + $1.count }
        for (number, list) in filled.enumerated() where !list.isEmpty { lists[number] = list }
    }

    subscript(id: CompactTokenID) -> CompactRevocation? {
        lists[listNumber(RevocationKey.hash(id))]?.first { $0.key == id }?.value
    }

    /// - Parameter hash: The hash of the ID's key.
    mutating func put(_ entry: CompactRevocation, for id: CompactTokenID, hash: UInt64) {
        if count == listsCount * Self.listLengthMax { doubleLists() }
        let isNew: Bool = Self.put((id, entry), into: &lists[listNumber(hash), default: []])
        if isNew { count += 1 }
    }

    mutating func remove(_ id: CompactTokenID) {
        let number: Int = listNumber(RevocationKey.hash(id))
        guard var list = lists[number], let position = list.firstIndex(where: { $0.key == id }) else { return }
        list.remove(at: position)
        lists[number] = list.isEmpty ? nil : list
        count -= 1
    }

    /// The elements at a position. There is at most one, unless several revocations have the same log index and
    /// ordinal.
    func elements(at position: CompactPosition) -> [Element] {
        // A position has only the low bits of the hash, so every list whose number ends with those bits is searched.
        let firstList: Int = position.listBits & (listsCount - 1)
        let candidates = stride(from: firstList, to: listsCount, by: 1 << CompactPosition.listBitsCount)
        return candidates.flatMap { lists[$0]?.filter(position.isOf) ?? [] }
    }

    func makeIterator() -> FlattenSequence<[[Element]]>.Iterator { Array(lists.values).joined().makeIterator() }

    private func listNumber(_ hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (listsCount - 1) }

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

    /// Splits each list in two by the next bit of the hash.
    private mutating func doubleLists() {
        let previousCount: Int = listsCount
        listsCount *= 2
        for number in 0..<previousCount {
            guard var list = lists.removeValue(forKey: number) else { continue }
            let firstMoved: Int = list.partition { listNumber(RevocationKey.hash($0.key)) != number }
            lists[number] = Array(list[..<firstMoved])
            lists[number + previousCount] = Array(list[firstMoved...])
        }
    }
}
