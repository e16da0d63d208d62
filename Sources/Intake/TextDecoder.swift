/// Converts a file to UTF-8 piece by piece. It recognizes the same encodings as `PlainText.of`.
package struct TextDecoder: Sendable {
    /// The encoding is detected once this many bytes have arrived, or the file has ended.
    private static let detectionBytesMin: Int = 4

    /// Nil until the first bytes have arrived.
    private var encoding: PlainText.Encoding?
    /// The bytes that have not been converted yet.
    private var pending: [UInt8] = []

    package init() {}

    /// Returns the UTF-8 for as much of the input as can be converted so far.
    package mutating func decode(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
        pending += piece
        if encoding == nil, pending.count >= Self.detectionBytesMin || isLast { detectEncoding() }
        guard let encoding else { return [] }
        guard encoding != .utf8 else { return exchange(&pending, with: []) }

        var end: Int = pending.count - pending.count % 2
        // The first half of a surrogate pair waits for the second.
        if !isLast, end > 0, isHighSurrogate(at: end - 2) { end -= 2 }
        let text: String = encoding.decode(pending[..<end])
        pending.removeFirst(end)
        return Array(text.utf8)
    }

    private mutating func detectEncoding() {
        if let marked = PlainText.Encoding.marked(in: pending) {
            pending.removeFirst(marked.byteOrderMark.count)
            encoding = marked
        } else {
            encoding = .guessed(from: pending)
        }
    }

    /// Whether the UTF-16 code unit at this offset is in the range D800 to DBFF.
    private func isHighSurrogate(at offset: Int) -> Bool {
        let highByte: UInt8 = encoding == .utf16LittleEndian ? pending[offset + 1] : pending[offset]
        return (0xD8...0xDB).contains(highByte)
    }
}
