package import JOSE

/// A glob pattern for a claim value. `*` matches any characters except `/`, and `**` matches any characters.
package struct ClaimPattern: Sendable, Hashable {
    package static let bytesMax = 256

    private enum Piece: Hashable {
        case byte(UInt8)
        /// Any number of bytes. They may include `/` only if `crossesSlashes` is true.
        case wildcard(crossesSlashes: Bool)
    }

    private let pieces: [Piece]
    /// The bytes before the first wildcard and after the last one. They rule out most strings without any allocation.
    private let head: [UInt8]
    private let tail: [UInt8]

    package init(_ text: String) {
        var pieces: [Piece] = []
        for byte in text.utf8 {
            if byte != UInt8(ascii: "*") {
                pieces.append(.byte(byte))
            } else if case .wildcard? = pieces.last {
                // Two or more stars in a row form one wildcard.
                pieces[pieces.count - 1] = .wildcard(crossesSlashes: true)
            } else {
                pieces.append(.wildcard(crossesSlashes: false))
            }
        }
        self.pieces = pieces
        head = Array(text.utf8.prefix { $0 != UInt8(ascii: "*") })
        tail = text.utf8.reversed().prefix { $0 != UInt8(ascii: "*") }.reversed()
    }

    static func hasWildcard(_ pattern: String) -> Bool { pattern.utf8.contains(UInt8(ascii: "*")) }

    /// Matches the whole string byte for byte, without Unicode normalization.
    ///
    /// All reachable positions in the pattern are tracked simultaneously. The time is therefore bounded by the product
    /// of the two lengths, for any input.
    package func matches(_ text: String) -> Bool {
        guard text.utf8.starts(with: head), text.utf8.suffix(tail.count).elementsEqual(tail) else { return false }
        // `reached[n]` is true if matching can continue at piece n after the bytes that have been read so far.
        var reached = [Bool](repeating: false, count: pieces.count + 1)
        var next = reached
        reached[0] = true
        skipWildcards(&reached)
        for byte in text.utf8 {
            for position in next.indices { next[position] = false }
            var isByteMatched = false
            for position in pieces.indices where reached[position] {
                switch pieces[position] {
                case .byte(let expected):
                    guard byte == expected else { continue }
                    next[position + 1] = true
                case .wildcard(let crossesSlashes):
                    guard crossesSlashes || byte != UInt8(ascii: "/") else { continue }
                    next[position] = true
                }
                isByteMatched = true
            }
            guard isByteMatched else { return false }
            skipWildcards(&next)
            swap(&reached, &next)
        }
        return reached[pieces.count]
    }

    /// Marks the position after each reached wildcard as reached too, because a wildcard may match the empty string.
    private func skipWildcards(_ reached: inout [Bool]) {
        for position in pieces.indices where reached[position] {
            if case .wildcard = pieces[position] { reached[position + 1] = true }
        }
    }

    /// An array matches if any element does. Objects, null and fractional numbers never match.
    package func matches(_ value: JSON) -> Bool { Self.texts(of: value).contains(where: matches) }

    /// The strings in a JSON value that patterns are compared with. Nested arrays are ignored.
    static func texts(of value: JSON) -> [String] {
        switch value {
        case .string(let text): [text]
        case .integer(let number): [String(number)]
        case .bool(let isTrue): [isTrue ? "true" : "false"]
        case .array(let elements): elements.flatMap { element in element.arrayValue == nil ? texts(of: element) : [] }
        case .null, .double, .object: []
        }
    }
}
