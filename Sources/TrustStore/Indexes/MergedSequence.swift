/// Lazily merges sorted sequences into one sorted sequence. Equal elements keep the order of their sequences.
package struct MergedSequence<Element>: Sequence, IteratorProtocol {
    private var sources: [(head: Element, rest: AnyIterator<Element>)]
    private let precedes: (Element, Element) -> Bool

    package init(_ sequences: [AnySequence<Element>], by precedes: @escaping (Element, Element) -> Bool) {
        self.precedes = precedes
        sources = sequences.compactMap { sequence in
            let rest: AnyIterator<Element> = sequence.makeIterator()
            return rest.next().map { (head: $0, rest: rest) }
        }
    }

    package mutating func next() -> Element? {
        guard !sources.isEmpty else { return nil }
        var first: Int = 0
        for other in 1..<sources.count where precedes(sources[other].head, sources[first].head) { first = other }
        let element: Element = sources[first].head
        if let following: Element = sources[first].rest.next() {
            sources[first].head = following
        } else {
            sources.remove(at: first)
        }
        return element
    }
}
