/// Lazily merges sorted sequences into one sorted sequence. Equal elements keep the order of their sequences.
package struct MergedSequence<Element>: Sequence, IteratorProtocol {
    /// A sequence that still has elements.
    private struct Source {
        var head: Element
        let rest: AnyIterator<Element>
    }

    private var sources: [Source]
    private let precedes: (Element, Element) -> Bool

    package init(_ sequences: [AnySequence<Element>], by precedes: @escaping (Element, Element) -> Bool) {
        self.precedes = precedes
        sources = sequences.compactMap { sequence in
            let rest: AnyIterator<Element> = sequence.makeIterator()
            guard let head: Element = rest.next() else { return nil }
            return Source(head: head, rest: rest)
        }
    }

    package mutating func next() -> Element? {
        guard !sources.isEmpty else { return nil }
        var least: Int = 0
        for candidate in 1..<sources.count where precedes(sources[candidate].head, sources[least].head) {
            least = candidate
        }
        let element: Element = sources[least].head
        if let following: Element = sources[least].rest.next() {
            sources[least].head = following
        } else {
            sources.remove(at: least)
        }
        return element
    }
}
