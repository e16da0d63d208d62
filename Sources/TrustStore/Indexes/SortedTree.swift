import Notation

/// A sorted set stored as a B+ tree. A copy shares all nodes, and a change copies only the path to one leaf.
///
/// Removal drops empty nodes but does not merge small ones, which keeps the height logarithmic in the number of insertions.
/// The sorted collections of swift-collections would replace this type, but they have no stable API yet.
struct SortedTree<Element: Comparable & Sendable>: Sendable {
    private var root = Node()

    var isEmpty: Bool { root.isEmpty }

    /// Does nothing if the element is already present.
    mutating func insert(_ element: Element) {
        guard let (separator, upper) = root.insert(element, isLast: true) else { return }
        root = Node(elements: [separator], children: [root, upper])
    }

    mutating func remove(_ element: Element) {
        root.remove(element)
        while root.children.count == 1 { root = root.children[0] }
    }

    /// The elements in ascending order, starting at the first one for which `isIncluded` is true.
    ///
    /// - Parameter isIncluded: must also be true for every greater element.
    func ascending(from isIncluded: (Element) -> Bool = { _ in true }) -> Walk {
        Walk(root: root, isAscending: true, run: root.firstRun(isIncluded))
    }

    /// The elements in descending order, starting at the last one for which `isIncluded` is true.
    ///
    /// - Parameter isIncluded: must also be true for every smaller element.
    func descending(from isIncluded: (Element) -> Bool = { _ in true }) -> Walk {
        Walk(root: root, isAscending: false, run: root.lastRun(isIncluded))
    }

    struct Walk: Sequence, IteratorProtocol, Sendable {
        fileprivate let root: Node
        fileprivate let isAscending: Bool
        /// The rest of the current leaf.
        fileprivate var run: ArraySlice<Element>

        mutating func next() -> Element? {
            guard let element: Element = isAscending ? run.popFirst() : run.popLast() else { return nil }
            if run.isEmpty { run = isAscending ? root.firstRun { element < $0 } : root.lastRun { $0 < element } }
            return element
        }
    }

    fileprivate struct Node: Sendable {
        private static var elementsMax: Int { 63 }

        /// In a branch these are separators: `children[i]` holds the elements below `elements[i]`.
        var elements: [Element] = []
        /// Empty in a leaf.
        var children: [Node] = []

        var isEmpty: Bool { elements.isEmpty && children.isEmpty }

        /// - Parameter isLast: whether this node holds the greatest elements of the tree.
        /// - Returns: the upper part and its lower bound, if the node was split.
        mutating func insert(_ element: Element, isLast: Bool) -> (Element, Node)? {
            let isAppended: Bool = isLast && elements.last.map { $0 < element } ?? true
            let position: Int = isAppended ? elements.count : elements.partitioningIndex { element < $0 }
            if children.isEmpty {
                guard position == 0 || elements[position - 1] < element else { return nil }
                elements.insert(element, at: position)
            } else {
                let isLastChild: Bool = isLast && position == elements.count
                guard let (separator, upper) = children[position].insert(element, isLast: isLastChild) else {
                    return nil
                }
                elements.insert(separator, at: position)
                children.insert(upper, at: position + 1)
            }
            guard elements.count > Self.elementsMax else { return nil }
            // Most indexes grow at the end. Splitting there leaves the nodes full.
            return split(at: isAppended ? elements.count - 1 : elements.count / 2)
        }

        private mutating func split(at middle: Int) -> (Element, Node) {
            let separator: Element = elements[middle]
            var upper = Node(elements: Array(elements[(children.isEmpty ? middle : middle + 1)...]))
            elements = Array(elements[..<middle])
            if !children.isEmpty {
                upper.children = Array(children[(middle + 1)...])
                children = Array(children[...middle])
            }
            return (separator, upper)
        }

        mutating func remove(_ element: Element) {
            let position: Int = elements.partitioningIndex { element < $0 }
            if children.isEmpty {
                if position > 0, elements[position - 1] == element { elements.remove(at: position - 1) }
                return
            }
            children[position].remove(element)
            guard children[position].isEmpty else { return }
            children.remove(at: position)
            if !elements.isEmpty { elements.remove(at: max(0, position - 1)) }
        }

        /// The included elements of the first leaf that has any.
        func firstRun(_ isIncluded: (Element) -> Bool) -> ArraySlice<Element> {
            let position: Int = elements.partitioningIndex(where: isIncluded)
            guard !children.isEmpty else { return elements[position...] }
            let run: ArraySlice<Element> = children[position].firstRun(isIncluded)
            return run.isEmpty && position < elements.count ? children[position + 1].firstRun(isIncluded) : run
        }

        /// The included elements of the last leaf that has any.
        func lastRun(_ isIncluded: (Element) -> Bool) -> ArraySlice<Element> {
            let position: Int = elements.partitioningIndex { !isIncluded($0) }
            guard !children.isEmpty else { return elements[..<position] }
            let run: ArraySlice<Element> = children[position].lastRun(isIncluded)
            return run.isEmpty && position > 0 ? children[position - 1].lastRun(isIncluded) : run
        }

    }
}

extension SortedTree: Equatable {
    /// Compares the elements. The shape of a tree depends on the order of insertion.
    static func == (first: SortedTree, second: SortedTree) -> Bool {
        first.ascending().elementsEqual(second.ascending())
    }
}
