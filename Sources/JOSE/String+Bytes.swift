internal import Notation

extension String {
    /// So many bytes a string holds in itself. Two such are compared in a few instructions, and slowly by their spans.
    private static var inlineBytesMax: Int { 15 }

    /// Equality of bytes. `==` is equality of characters, to which U+212A KELVIN SIGN is a K: right
    /// for people's text, wrong for names that were signed.
    @inline(__always)
    package func hasSameBytes(as other: String) -> Bool {
        guard utf8.count == other.utf8.count else { return false }
        if _isIdentical(to: other) { return true }
        // Other characters are other bytes; the same ones need not be the same.
        return (utf8.count > Self.inlineBytesMax || self == other) && hasEachByte(of: other)
    }

    @inline(never)
    private func hasEachByte(of other: String) -> Bool {
        let mine = utf8.span
        let theirs = other.utf8.span
        return mine.hasSameBytes(as: theirs)
    }
}
