/// Consecutively created rows that are stored as one value. Each row is delta-encoded against the previous one. For a
/// revocation, the difference is little more than the token ID.
///
/// A row's text is its value, followed by its key unless the value contains the key. The encoding starts with the
/// value's length and the key's offset and length. Pairs of counts follow until the text is complete. The first count
/// is the number of bytes that match the previous text at the same offset. The second is the number of literal bytes
/// that follow the pair. Numbers are unsigned LEB128.
struct RowBundle {
    /// A full bundle takes about one database page. Each transaction rewrites the last bundle.
    static let fullRows = 128
    static let fullBytes = 32 << 10
    /// Limits the total decoded size, because a few bytes can repeat a row of any length. The rows of one entry take a
    /// few megabytes at most.
    static let bytesMax = 32 << 20

    /// The positions of the value and the key within a row's text.
    private struct Layout {
        let valueCount: Int
        let key: Range<Int>

        var textCount: Int { max(valueCount, key.upperBound) }
    }

    private struct StoredRow {
        /// The position of the row's text in `texts`.
        let text: Range<Int>
        let layout: Layout
    }

    /// Also contains the texts of rows that were replaced or removed.
    private var texts: [UInt8] = []
    private var rows: [StoredRow] = []
    /// The total length of the texts of `rows`.
    private var byteCount = 0

    init() {}

    var isEmpty: Bool { rows.isEmpty }
    var isFull: Bool { rows.count >= Self.fullRows || byteCount >= Self.fullBytes }

    mutating func append(key: Span<UInt8>, value: Span<UInt8>) {
        rows.append(storeText(key: key, value: value))
    }

    /// A nil value removes the row. Changes nothing and returns false if no row has that key.
    mutating func change(key: Span<UInt8>, to value: Span<UInt8>?) -> Bool {
        guard let index = index(of: key) else { return false }
        byteCount -= rows[index].text.count
        if let value {
            rows[index] = storeText(key: key, value: value)
        } else {
            rows.remove(at: index)
        }
        return true
    }

    private func index(of key: Span<UInt8>) -> Int? {
        let all = texts.span
        for index in rows.indices {
            let rowKey = all.extracting(rows[index].text).extracting(rows[index].layout.key)
            if rowKey.count == key.count, rowKey.endOfMatch(with: key, from: 0) == key.count { return index }
        }
        return nil
    }

    private mutating func storeText(key: Span<UInt8>, value: Span<UInt8>) -> StoredRow {
        let keyInValue: Int? = value.firstOffset(of: key)
        let start = texts.count
        texts.append(value)
        if keyInValue == nil { texts.append(key) }
        let text = start..<texts.count
        byteCount += text.count
        let keyStart = keyInValue ?? value.count
        return StoredRow(text: text, layout: Layout(valueCount: value.count, key: keyStart..<keyStart + key.count))
    }

    // MARK: Encoding

    /// A shorter match takes less space as literal bytes than as another pair.
    private static let sameCountMin = 3

    var encoded: [UInt8] {
        let all = texts.span
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount / 2)
        var previous = 0..<0
        for row in rows {
            bytes.append(number: row.layout.valueCount)
            bytes.append(number: row.layout.key.lowerBound)
            bytes.append(number: row.layout.key.count)
            Self.encode(all.extracting(row.text), after: all.extracting(previous), into: &bytes)
            previous = row.text
        }
        return bytes
    }

    /// Appends the pairs of counts and the literal bytes that turn `previous` into `text`.
    private static func encode(_ text: Span<UInt8>, after previous: Span<UInt8>, into bytes: inout [UInt8]) {
        var start = 0
        while start < text.count {
            let literalStart = text.endOfMatch(with: previous, from: start)
            let literalEnd = endOfLiteral(in: text, after: previous, from: literalStart)
            bytes.append(number: literalStart - start)
            bytes.append(number: literalEnd - literalStart)
            bytes.append(text.extracting(literalStart..<literalEnd))
            start = literalEnd
        }
    }

    /// Returns the offset of the next match of at least `sameCountMin` bytes, or the end of the text.
    @inline(__always)
    private static func endOfLiteral(in text: Span<UInt8>, after previous: Span<UInt8>, from start: Int) -> Int {
        var end = start
        var sameCount = 0
        while end < text.count, sameCount < sameCountMin {
            let isSame = end < previous.count && text[end] == previous[end]
            sameCount = isSame ? sameCount + 1 : 0
            end += 1
        }
        return sameCount == sameCountMin ? end - sameCount : end
    }

    /// Returns nil unless the bytes consist of complete rows.
    init?(decoding bytes: Span<UInt8>) {
        var reader = Reader()
        texts.reserveCapacity(Self.fullBytes)
        rows.reserveCapacity(Self.fullRows)
        while reader.position < bytes.count {
            guard let layout = reader.next(in: bytes) else { return nil }
            let text: Range<Int> = texts.append(reader.text.span)
            rows.append(StoredRow(text: text, layout: layout))
        }
        byteCount = texts.count
    }

    /// Returns false if the bytes do not consist of complete rows. `body` has then been called for the rows before the
    /// error.
    static func read(_ bytes: Span<UInt8>, each body: (_ key: Span<UInt8>, _ value: Span<UInt8>) throws -> Void)
        rethrows -> Bool
    {
        var reader = Reader()
        while reader.position < bytes.count {
            guard let layout = reader.next(in: bytes) else { return false }
            let text = reader.text.span
            try body(text.extracting(layout.key), text.extracting(first: layout.valueCount))
        }
        return true
    }

    /// Decodes one row after another. The bytes are passed to each call, because a type that stored a `Span` would be
    /// non-escapable.
    private struct Reader {
        /// A number has at most four bytes, which is enough for 256 MiB.
        private static let numberBitsMax = 28

        private(set) var position = 0
        /// The text of the last row. The next row overwrites it.
        private(set) var text: [UInt8] = []
        private var bytesLeft = RowBundle.bytesMax

        /// Decodes the next row into `text`. Returns nil if the encoding is invalid.
        mutating func next(in bytes: Span<UInt8>) -> Layout? {
            guard let valueCount = number(bytes), let keyStart = number(bytes), let keyCount = number(bytes) else {
                return nil
            }
            let layout = Layout(valueCount: valueCount, key: keyStart..<keyStart + keyCount)
            let count = layout.textCount
            let previousCount = text.count
            // Each byte of the text comes from the previous text or from the remaining input.
            guard count <= bytesLeft, count <= previousCount + bytes.count - position else { return nil }
            bytesLeft -= count
            if count > previousCount { text += repeatElement(0, count: count - previousCount) }
            var end = 0
            while end < count {
                guard let sameCount = number(bytes), let literalCount = number(bytes) else { return nil }
                // The matching bytes are already in place, so only the literal bytes are written.
                let literalStart = end + sameCount
                end = literalStart + literalCount
                let isMatchInPreviousText = sameCount == 0 || literalStart <= previousCount
                guard isMatchInPreviousText, end <= count, literalCount <= bytes.count - position else { return nil }
                text.overwrite(from: literalStart, with: bytes.extracting(position..<position + literalCount))
                position += literalCount
            }
            if count < previousCount { text.removeLast(previousCount - count) }
            return layout
        }

        @inline(__always)
        private mutating func number(_ bytes: Span<UInt8>) -> Int? {
            var number = 0
            var shift = 0
            while position < bytes.count, shift < Self.numberBitsMax {
                let byte = bytes[position]
                position += 1
                number |= Int(byte & 0x7F) &<< shift
                if byte < 0x80 { return number }
                shift += 7
            }
            return nil
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append(number: Int) {
        var rest = number
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }
}
