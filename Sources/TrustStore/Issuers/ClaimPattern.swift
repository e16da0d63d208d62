package import JOSE

/// A glob pattern for a claim value. `*` matches any characters except `/`, and `**` matches any characters.
package struct ClaimPattern: Sendable, Hashable {
    package static let bytesMax = 256

    private enum Piece: Hashable {
        case byte(UInt8)
        /// Any number of bytes. They may include `/` only if `crossingSlashes` is true.
        case some(crossingSlashes: Bool)
    }

    private let pieces: [Piece]
    /// The bytes before the first wildcard and after the last one. They rule out most strings without any allocation.
    private let head: [UInt8]
    private let tail: [UInt8]

    package init(_ text: String) {
        var pieces: [Piece] = []
        for byte in text.utf8 {
            switch (byte, pieces.last) {
            case (UInt8(ascii: "*"), .some(.some)): pieces[pieces.count - 1] = .some(crossingSlashes: true)
            case (UInt8(ascii: "*"), _): pieces.append(.some(crossingSlashes: false))
            default: pieces.append(.byte(byte))
            }
        }
        self.pieces = pieces
        head = Array(text.utf8.prefix { $0 != UInt8(ascii: "*") })
        tail = text.utf8.reversed().prefix { $0 != UInt8(ascii: "*") }.reversed()
    }

    /// Matches the whole string byte for byte, without Unicode normalization.
    ///
    /// All reachable positions in the pattern are tracked simultaneously. The time is therefore bounded by the product
    /// of the two lengths, for any input.
    package func matches(_ text: String) -> Bool {
        guard text.utf8.starts(with: head), text.utf8.suffix(tail.count).elementsEqual(tail) else { return false }
        var places = [Bool](repeating: false, count: pieces.count + 1)
        var next = places
        places[0] = true
        skipStars(&places)
        for byte in text.utf8 {
            for place in next.indices { next[place] = false }
            var isAnywhere = false
            for place in pieces.indices where places[place] {
                switch pieces[place] {
                case .byte(byte): next[place + 1] = true
                case .some(let crossingSlashes) where crossingSlashes || byte != UInt8(ascii: "/"): next[place] = true
                case .byte, .some: continue
                }
                isAnywhere = true
            }
            guard isAnywhere else { return false }
            skipStars(&next)
            swap(&places, &next)
        }
        return places[pieces.count]
    }

    /// A wildcard may match the empty string.
    private func skipStars(_ places: inout [Bool]) {
        for place in pieces.indices where places[place] {
            if case .some = pieces[place] { places[place + 1] = true }
        }
    }

    /// An array matches if any element does. Objects, null and fractional numbers never match.
    package func matches(_ value: JSON) -> Bool { Self.texts(of: value).contains(where: matches) }

    /// The strings in a JSON value that patterns are compared with.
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
