/// Rows that were made one after the other, stored as one. Each is written as what differs from the one before, which of a
/// revocation is little more than its token's id.
///
/// A row's text is its value, and then its key unless the value contains that. It is written as the length of the value, the place and
/// length of the key, and pairs until the text is whole: how many bytes are as in the text before at the same place, and how many
/// follow, with those bytes. Numbers are unsigned LEB128.
struct RowBundle {
    /// About one page of the file. The last bundle is written again with each transaction.
    static let fullRows = 128
    static let fullBytes = 32 << 10
    /// Of all its texts, since a few bytes can repeat a row of any length. The rows of one entry take some megabytes at most.
    static let bytesMax = 32 << 20

    /// Within a text.
    private struct Layout {
        let valueCount: Int
        let key: Range<Int>

        var textCount: Int { max(valueCount, key.upperBound) }
    }

    /// Also of rows that were replaced or removed.
    private var texts: [UInt8] = []
    private var rows: [(text: Range<Int>, layout: Layout)] = []
    private var byteCount = 0

    init() {}

    var isEmpty: Bool { rows.isEmpty }
    var isFull: Bool { rows.count >= Self.fullRows || byteCount >= Self.fullBytes }

    mutating func append(key: Span<UInt8>, value: Span<UInt8>) {
        rows.append(keep(key: key, value: value))
    }

    /// Nil removes. False, and nothing has happened, when there is no row of that key.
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

    // MARK: As bytes

    /// Fewer equal bytes than this take less space as they are than as a further pair.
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
            var (end, sameCount) = (sameEnd, 0)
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

    /// Nil unless these bytes are whole rows.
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

    /// False, after the rows that came before, when these bytes are not whole rows.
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

    /// The bytes are a parameter, since a type that held them could be kept nowhere.
    private struct Reader {
        /// Four bytes of a number hold 256 MiB.
        private static let numberBitsMax = 28

        private(set) var position = 0
        /// Of the last row; the next is written over it.
        private(set) var text: [UInt8] = []
        private var bytesLeft = RowBundle.bytesMax

        mutating func next(in bytes: Span<UInt8>) -> Layout? {
            guard let valueCount = number(bytes), let keyStart = number(bytes), let keyCount = number(bytes) else {
                return nil
            }
            let layout = Layout(valueCount: valueCount, key: keyStart..<keyStart + keyCount)
            let (count, beforeCount) = (layout.textCount, text.count)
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
            var (number, shift) = (0, 0)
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
