extension String {
    /// Whether every byte is in the range. This is several times faster than iterating over `utf8`.
    package func hasOnlyBytes(in range: ClosedRange<UInt8>) -> Bool {
        let bytes: Span<UInt8> = utf8.span
        for position in bytes.indices where !range.contains(bytes[position]) { return false }
        return true
    }

    package var isPrintableASCII: Bool { hasOnlyBytes(in: 0x20...0x7E) }
}
