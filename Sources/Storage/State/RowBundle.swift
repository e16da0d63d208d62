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

    /// Also contains the texts of rows that were replaced or removed.
    private var texts: [UInt8] = []
    private var rows: [(text: Range<Int>, layout: Layout)] = []
    private var byteCount = 0

    init() {}

    var isEmpty: Bool { rows.isEmpty }
    var isFull: Bool { rows.count >= Self.fullRows || byteCount >= Self.fullBytes }

    mutating func append(key: Span<UInt8>, value: Span<UInt8>) {
        rows.append(keep(key: key, value: value))
    }

    /// A nil value removes the row. Changes nothing and returns false if no row has that key.
    mutating func change(key: Span<UInt8>, to value: Span<UInt8>?) -> Bool {
        guard let place = place(of: key) else { return false }
        byteCount -= rows[place].text.count
        if let value { rows[place] = keep(key: key, value: value) } else { rows.remove(at: place) }
        return true
    }

    private func place(of key: Span<UInt8>) -> Int? {
        let all = texts.span
        for place in rows.indices {
            let own = all.extracting(rows[place].text).extracting(rows[place].layout.key)
            if own.count == key.count, own.endOfSame(as: key, from: 0) == key.count { return place }
        }
        return nil
    }

    private mutating func keep(key: Span<UInt8>, value: Span<UInt8>) -> (text: Range<Int>, layout: Layout) {
        let keyStart = value.firstPlace(of: key) ?? value.count
        let text =
            texts.append(value).lowerBound..<(keyStart == value.count ? texts.append(key).upperBound : texts.count)
        byteCount += text.count
        return (text, Layout(valueCount: value.count, key: keyStart..<keyStart + key.count))
    }

    // MARK: Encoding

    /// A shorter match takes less space as literal bytes than as another pair.
    private static let sameCountMin = 3

    var encoded: [UInt8] {
        let all = texts.span
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount / 2)
        var before = 0..<0
        for row in rows {
            bytes.append(number: row.layout.valueCount)
            bytes.append(number: row.layout.key.lowerBound)
            bytes.append(number: row.layout.key.count)
            Self.encode(all.extracting(row.text), after: all.extracting(before), into: &bytes)
            before = row.text
        }
        return bytes
    }

    private static func encode(_ text: Span<UInt8>, after before: Span<UInt8>, into bytes: inout [UInt8]) {
        var start = 0
        while start < text.count {
            let sameEnd = text.endOfSame(as: before, from: start)
            var end = sameEnd
            var sameCount = 0
            while end < text.count, sameCount < sameCountMin {
                sameCount = end < before.count && text[end] == before[end] ? sameCount + 1 : 0
                end += 1
            }
            if sameCount == sameCountMin { end -= sameCount }
            bytes.append(number: sameEnd - start)
            bytes.append(number: end - sameEnd)
            bytes.append(text.extracting(sameEnd..<end))
            start = end
        }
    }

    /// Returns nil unless the bytes consist of complete rows.
    init?(decoding bytes: Span<UInt8>) {
        var reader = Reader()
        texts.reserveCapacity(Self.fullBytes)
        rows.reserveCapacity(Self.fullRows)
        while reader.position < bytes.count {
            guard let layout = reader.next(in: bytes) else { return nil }
            rows.append((texts.append(reader.text.span), layout))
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

    /// The bytes are passed to each call, because a type that stored a `Span` would be non-escapable.
    private struct Reader {
        /// A number has at most four bytes, which is enough for 256 MiB.
        private static let numberBitsMax = 28

        private(set) var position = 0
        /// The text of the last row. The next row overwrites it.
        private(set) var text: [UInt8] = []
        private var bytesLeft = RowBundle.bytesMax

        mutating func next(in bytes: Span<UInt8>) -> Layout? {
            guard let valueCount = number(bytes), let keyStart = number(bytes), let keyCount = number(bytes) else {
                return nil
            }
            let layout = Layout(valueCount: valueCount, key: keyStart..<keyStart + keyCount)
            let count = layout.textCount
            let beforeCount = text.count
            guard count <= bytesLeft, count <= beforeCount + bytes.count - position else { return nil }
            bytesLeft -= count
            if count > beforeCount { text += repeatElement(0, count: count - beforeCount) }
            var end = 0
            while end < count {
                guard let sameCount = number(bytes), let newCount = number(bytes) else { return nil }
                let start = end + sameCount
                end = start + newCount
                guard sameCount == 0 || start <= beforeCount, end <= count, newCount <= bytes.count - position else {
                    return nil
                }
                text.overwrite(from: start, with: bytes.extracting(position..<position + newCount))
                position += newCount
            }
            if count < beforeCount { text.removeLast(beforeCount - count) }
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
