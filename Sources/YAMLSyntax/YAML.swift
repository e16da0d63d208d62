/// A node of a YAML document. Tags are ignored, aliases are resolved, and a mapping may have duplicate keys.
package struct YAML: Equatable, Sendable {
    /// The maximum nesting depth of collections, including those that aliases insert.
    package static let depthMax = 32

    package let content: Content
    /// The position where the node begins.
    package let place: Place
    /// How deeply collections are nested in this node. It is 0 for a scalar.
    let depth: Int

    package enum Content: Equatable, Sendable {
        case scalar(String, Style)
        case sequence([YAML])
        case mapping([Pair])
    }

    package enum Style: Sendable {
        case plain, quoted
        /// A scalar that is introduced by `|` or `>`.
        case block
    }

    package struct Pair: Equatable, Sendable {
        package let key: YAML
        package let value: YAML
    }

    /// Counted from 1, in characters.
    package struct Place: Equatable, Sendable, CustomStringConvertible {
        package static let start = Place(line: 1, column: 1)

        package let line: Int
        package let column: Int

        package var description: String { "line \(line), column \(column)" }
    }

    package struct Mistake: Error, Equatable {
        package let place: Place
        package let problem: String
    }

    init(_ content: Content, at place: Place) {
        self.content = content
        self.place = place
        depth =
            switch content {
            case .scalar: 0
            case .sequence(let elements): elements.reduce(0) { max($0, $1.depth) } + 1
            case .mapping(let pairs): pairs.reduce(0) { max($0, $1.key.depth, $1.value.depth) } + 1
            }
    }

    /// Nil for a collection.
    package var text: String? {
        if case .scalar(let text, _) = content { text } else { nil }
    }

    /// Parses a string with a single document. Returns nil if it has no document.
    ///
    /// - Parameter valuesMax: The limit on the elements of sequences and the values of mappings. Parsing stops at the
    ///   first value above it. An alias counts as one value.
    package static func document(_ text: String, valuesMax: Int = .max) throws(Mistake) -> YAML? {
        var composer = Composer(parser: try YAMLParser(text), valuesMax: valuesMax)
        return try composer.onlyDocument()
    }
}

/// Builds nodes from the events of a parser, and enforces the limits on depth and size.
private struct Composer {
    let parser: YAMLParser
    let valuesMax: Int
    var anchors: [String: YAML] = [:]
    var valueCount: Int = 0

    mutating func onlyDocument() throws(YAML.Mistake) -> YAML? {
        guard let root = try node(within: 0) else { return nil }
        let after = try parser.next()
        guard case .end = after.kind else {
            throw YAML.Mistake(place: after.place, problem: "a second YAML document starts here; use a single document")
        }
        return root
    }

    /// Nil at the end of a collection, or of the text.
    private mutating func node(within depth: Int) throws(YAML.Mistake) -> YAML? {
        let event = try parser.next()
        let node: YAML
        switch event.kind {
        case .end: return nil
        case .scalar(let text, let style): node = YAML(.scalar(text, style), at: event.place)
        case .alias(let name):
            guard let named = anchors[name] else {
                throw YAML.Mistake(place: event.place, problem: "found undefined alias")
            }
            try checkDepth(depth + named.depth, at: event.place)
            return named
        case .sequence: node = YAML(.sequence(try children(of: event, within: depth)), at: event.place)
        case .mapping:
            let keysAndValues = try children(of: event, within: depth)
            let pairs = stride(from: 1, to: keysAndValues.count, by: 2).map { valueIndex in
                YAML.Pair(key: keysAndValues[valueIndex - 1], value: keysAndValues[valueIndex])
            }
            node = YAML(.mapping(pairs), at: event.place)
        }
        if let anchor = event.anchor { anchors[anchor] = node }
        return node
    }

    private mutating func children(of event: YAMLParser.Event, within depth: Int) throws(YAML.Mistake) -> [YAML] {
        try checkDepth(depth + 1, at: event.place)
        var children: [YAML] = []
        while let child = try node(within: depth + 1) {
            children.append(child)
            // The children of a mapping alternate between keys and values. Keys are not counted.
            if case .mapping = event.kind, !children.count.isMultiple(of: 2) { continue }
            valueCount += 1
            guard valueCount <= valuesMax else {
                throw YAML.Mistake(place: event.place, problem: "the file has more than \(valuesMax) values")
            }
        }
        return children
    }

    private func checkDepth(_ depth: Int, at place: YAML.Place) throws(YAML.Mistake) {
        guard depth > YAML.depthMax else { return }
        throw YAML.Mistake(place: place, problem: "lists or maps are nested more than \(YAML.depthMax) levels deep")
    }
}
