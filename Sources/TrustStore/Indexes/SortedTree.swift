import Notation

/// A sorted set stored as a B+ tree. A copy shares all nodes, and a change copies only the path to one leaf.
///
/// Removal drops empty nodes but does not merge small ones, which keeps the height logarithmic in the number of insertions.
/// The sorted collections of swift-collections would replace this type, but they have no stable API yet.
struct SortedTree<Element: Equatable & Sendable>: Sendable {
    private var root = Node()

    init() {}

    /// This is several times faster than inserting the elements one by one, and leaves the nodes full.
    init(sorted elements: [Element]) {
        func runs<Value>(_ all: [Value]) -> [[Value]] {
            stride(from: 0, to: all.count, by: Node.elementsMax).map { Array(all[$0...].prefix(Node.elementsMax)) }
        }
        var level: [Node] = runs(elements).map { Node(elements: $0) }
        while level.count > 1 { level = runs(level).map { Node(elements: $0.dropFirst().map(\.least), children: $0) } }
        root = level.first ?? Node()
    }

    var isEmpty: Bool { root.isEmpty }

    /// Does nothing if the element is already present.
    ///
    /// - Parameter precedes: is never called with an element that has been removed.
    mutating func insert(_ element: Element, by precedes: (Element, Element) -> Bool) {
        guard let (separator, upper) = root.insert(element, isLast: true, precedes) else { return }
        root = Node(elements: [separator], children: [root, upper])
    }

    mutating func remove(_ element: Element, by precedes: (Element, Element) -> Bool) {
        root.remove(element, precedes)
        while root.children.count == 1 { root = root.children[0] }
    }

    /// The first element of `ascending(from:)`. It allocates no memory.
    func first(from isIncluded: (Element) -> Bool) -> Element? { root.first(isIncluded) }

    /// The elements in ascending order, starting at the first one for which `isIncluded` is true.
    ///
    /// - Parameter isIncluded: must also be true for every greater element.
    func ascending(from isIncluded: (Element) -> Bool = { _ in true }) -> Walk {
        var walk = Walk(isAscending: true)
        walk.enter(root, isIncluded)
        return walk
    }

    /// The elements in descending order, starting at the last one for which `isIncluded` is true.
    ///
    /// - Parameter isIncluded: must also be true for every smaller element.
    func descending(from isIncluded: (Element) -> Bool = { _ in true }) -> Walk {
        var walk = Walk(isAscending: false)
        walk.enter(root, isIncluded)
        return walk
    }

    struct Walk: Sequence, IteratorProtocol, Sendable {
        fileprivate let isAscending: Bool
        /// The rest of the current leaf.
        fileprivate var run: ArraySlice<Element> = []
        /// The unvisited children of each branch above that leaf.
        fileprivate var pending: [ArraySlice<Node>] = []

        mutating func next() -> Element? {
            while run.isEmpty, var siblings: ArraySlice<Node> = pending.popLast() {
                guard let node: Node = isAscending ? siblings.popFirst() : siblings.popLast() else { continue }
                pending.append(siblings)
                enter(node) { _ in true }
            }
            return isAscending ? run.popFirst() : run.popLast()
        }

        fileprivate mutating func enter(_ node: Node, _ isIncluded: (Element) -> Bool) {
            let position: Int = node.elements.partitioningIndex { isIncluded($0) == isAscending }
            if node.children.isEmpty {
                run = isAscending ? node.elements[position...] : node.elements[..<position]
            } else {
                pending.append(isAscending ? node.children[(position + 1)...] : node.children[..<position])
                enter(node.children[position], isIncluded)
            }
        }
    }

    fileprivate struct Node: Sendable {
        static var elementsMax: Int { 63 }

        /// In a branch these are separators: `elements[i]` is the least element in `children[i + 1]`.
        var elements: [Element] = []
        /// Empty in a leaf.
        var children: [Node] = []

        var isEmpty: Bool { elements.isEmpty && children.isEmpty }
        var least: Element { children.first?.least ?? elements[0] }

        /// - Parameter isLast: whether this node holds the greatest elements of the tree.
        /// - Returns: the upper part and its lower bound, if the node was split.
        mutating func insert(_ element: Element, isLast: Bool, _ precedes: (Element, Element) -> Bool) -> (
            Element, Node
        )? {
            let isAppended: Bool = isLast && elements.last.map { precedes($0, element) } ?? true
            let position: Int = isAppended ? elements.count : elements.partitioningIndex { precedes(element, $0) }
            if children.isEmpty {
                guard position == 0 || elements[position - 1] != element else { return nil }
                elements.insert(element, at: position)
            } else {
                let isLastChild: Bool = isLast && position == elements.count
                guard let (separator, upper) = children[position].insert(element, isLast: isLastChild, precedes) else {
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

        mutating func remove(_ element: Element, _ precedes: (Element, Element) -> Bool) {
            let position: Int = elements.partitioningIndex { precedes(element, $0) }
            if children.isEmpty {
                if position > 0, elements[position - 1] == element { elements.remove(at: position - 1) }
                return
            }
            children[position].remove(element, precedes)
            if children[position].isEmpty {
                children.remove(at: position)
                if !elements.isEmpty { elements.remove(at: max(0, position - 1)) }
            } else if position > 0, elements[position - 1] == element {
                elements[position - 1] = children[position].least
            }
        }

        func first(_ isIncluded: (Element) -> Bool) -> Element? {
            let position: Int = elements.partitioningIndex(where: isIncluded)
            if !children.isEmpty, let found: Element = children[position].first(isIncluded) { return found }
            return position < elements.count ? elements[position] : nil
        }
    }
}

extension SortedTree where Element: Comparable {
    mutating func insert(_ element: Element) { insert(element, by: <) }
    mutating func remove(_ element: Element) { remove(element, by: <) }
}

extension SortedTree: Equatable {
    /// Compares the elements. The shape of a tree depends on the order of insertion.
    static func == (first: SortedTree, second: SortedTree) -> Bool {
        first.ascending().elementsEqual(second.ascending())
    }
}
