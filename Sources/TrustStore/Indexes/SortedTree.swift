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
        func chunks<Value>(_ all: [Value]) -> [[Value]] {
            stride(from: 0, to: all.count, by: Node.elementsMax).map { Array(all[$0...].prefix(Node.elementsMax)) }
        }
        // Build the leaves, and then each level of branches above them.
        var level: [Node] = chunks(elements).map { Node(elements: $0) }
        while level.count > 1 {
            level = chunks(level).map { children in
                Node(elements: children.dropFirst().map(\.least), children: children)
            }
        }
        root = level.first ?? Node()
    }

    var isEmpty: Bool { root.isEmpty }

    /// Does nothing if the element is already present.
    ///
    /// - Parameter precedes: is never called with an element that has been removed.
    mutating func insert(_ element: Element, by precedes: (Element, Element) -> Bool) {
        guard let split: Split = root.insert(element, isLast: true, precedes) else { return }
        root = Node(elements: [split.separator], children: [root, split.upper])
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

    /// Iterates over the elements in one direction.
    struct Walk: Sequence, IteratorProtocol, Sendable {
        fileprivate let isAscending: Bool
        /// The rest of the current leaf.
        fileprivate var run: ArraySlice<Element> = []
        /// The unvisited children of each branch above that leaf.
        fileprivate var pending: [ArraySlice<Node>] = []

        /// The records of the elements, until one is not included. The sequence is lazy.
        ///
        /// An `AnySequence` of `lazy.compactMap` would run generic code, which is several times slower.
        ///
        /// - Parameter isIncluded: Once it is false, it must be false for every later element.
        func records<Record>(
            while isIncluded: @escaping (Element) -> Bool = { _ in true }, _ read: @escaping (Element) -> Record?
        ) -> AnySequence<Record> {
            AnySequence {
                var walk: Walk = self
                return AnyIterator<Record> {
                    while let element: Element = walk.next(), isIncluded(element) {
                        if let record: Record = read(element) { return record }
                    }
                    return nil
                }
            }
        }

        mutating func next() -> Element? {
            while run.isEmpty, var siblings: ArraySlice<Node> = pending.popLast() {
                guard let node: Node = isAscending ? siblings.popFirst() : siblings.popLast() else { continue }
                pending.append(siblings)
                enter(node) { _ in true }
            }
            return isAscending ? run.popFirst() : run.popLast()
        }

        /// Descends to the leaf with the first included element, and remembers the children that follow on the way.
        fileprivate mutating func enter(_ node: Node, _ isIncluded: (Element) -> Bool) {
            // The included elements start here in an ascending walk, and end here in a descending one.
            let position: Int = node.elements.partitioningIndex { isIncluded($0) == isAscending }
            if node.isLeaf {
                run = isAscending ? node.elements[position...] : node.elements[..<position]
            } else {
                pending.append(isAscending ? node.children[(position + 1)...] : node.children[..<position])
                enter(node.children[position], isIncluded)
            }
        }
    }

    /// The part that an overfull node hands to its parent.
    fileprivate struct Split {
        /// The least element in `upper`.
        let separator: Element
        /// The new node, which holds the greater elements.
        let upper: Node
    }

    fileprivate struct Node: Sendable {
        static var elementsMax: Int { 63 }

        /// In a branch these are separators: `elements[i]` is the least element in `children[i + 1]`.
        var elements: [Element] = []
        /// Empty in a leaf.
        var children: [Node] = []

        var isLeaf: Bool { children.isEmpty }
        var isEmpty: Bool { elements.isEmpty && children.isEmpty }
        var least: Element { children.first?.least ?? elements[0] }

        /// - Parameter isLast: whether this node holds the greatest elements of the tree.
        /// - Returns: nil unless the node had to be split.
        mutating func insert(_ element: Element, isLast: Bool, _ precedes: (Element, Element) -> Bool) -> Split? {
            // Most indexes grow at the end, where no search is needed.
            let isAppended: Bool = isLast && (elements.isEmpty || precedes(elements[elements.count - 1], element))
            let position: Int = isAppended ? elements.count : elements.partitioningIndex { precedes(element, $0) }
            if isLeaf {
                if hasElement(element, before: position) { return nil }
                elements.insert(element, at: position)
            } else {
                let isLastChild: Bool = isLast && position == elements.count
                guard let split: Split = children[position].insert(element, isLast: isLastChild, precedes) else {
                    return nil
                }
                elements.insert(split.separator, at: position)
                children.insert(split.upper, at: position + 1)
            }
            guard elements.count > Self.elementsMax else { return nil }
            // Splitting at the end leaves the nodes full when an index grows there.
            return split(at: isAppended ? elements.count - 1 : elements.count / 2)
        }

        /// In a leaf, the element at `middle` stays in the upper node. In a branch, it moves to the parent.
        private mutating func split(at middle: Int) -> Split {
            let separator: Element = elements[middle]
            let upperStart: Int = isLeaf ? middle : middle + 1
            var upper = Node(elements: Array(elements[upperStart...]))
            elements = Array(elements[..<middle])
            if !isLeaf {
                upper.children = Array(children[(middle + 1)...])
                children = Array(children[...middle])
            }
            return Split(separator: separator, upper: upper)
        }

        mutating func remove(_ element: Element, _ precedes: (Element, Element) -> Bool) {
            let position: Int = elements.partitioningIndex { precedes(element, $0) }
            if isLeaf {
                if hasElement(element, before: position) { elements.remove(at: position - 1) }
                return
            }
            children[position].remove(element, precedes)
            if children[position].isEmpty {
                children.remove(at: position)
                if !elements.isEmpty { elements.remove(at: max(0, position - 1)) }
            } else if hasElement(element, before: position) {
                // A removed element must not remain as a separator, because `precedes` would be called with it.
                elements[position - 1] = children[position].least
            }
        }

        /// Whether `element` is directly before `position`.
        private func hasElement(_ element: Element, before position: Int) -> Bool {
            position > 0 && elements[position - 1] == element
        }

        func first(_ isIncluded: (Element) -> Bool) -> Element? {
            let position: Int = elements.partitioningIndex(where: isIncluded)
            if !isLeaf, let found: Element = children[position].first(isIncluded) { return found }
            // In a branch, this separator is the least element of the next child.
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
