/// Converts a file to UTF-8 piece by piece. It recognizes the same encodings as `PlainText.of`.
package struct TextDecoder: Sendable {
    /// The byte order mark of UTF-16, or no bytes for UTF-8. Nil until the first bytes have arrived.
    private var mark: [UInt8]?
    private var pending: [UInt8] = []

    package init() {}

    package mutating func decode(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
        pending += piece
        if mark == nil, pending.count >= 4 || isLast { detect() }
        guard let mark else { return [] }
        guard !mark.isEmpty else { return exchange(&pending, with: []) }
        var end: Int = pending.count & ~1
        // The first half of a surrogate pair waits for the second.
        if !isLast, end > 0, pending[end - (mark[0] == 0xFF ? 1 : 2)] & 0xFC == 0xD8 { end -= 2 }
        defer { pending.removeFirst(end) }
        return Array(PlainText.of(mark + pending[..<end]).utf8)
    }

    private mutating func detect() {
        let marks: [[UInt8]] = [[0xEF, 0xBB, 0xBF], [0xFF, 0xFE], [0xFE, 0xFF]]
        if let found: [UInt8] = marks.first(where: { pending.starts(with: $0) }) {
            pending.removeFirst(found.count)
            mark = found.count == 2 ? found : []
        } else {
            mark = pending.count < 2 || (pending[0] == 0) == (pending[1] == 0) ? [] : marks[pending[1] == 0 ? 1 : 2]
        }
    }
}
