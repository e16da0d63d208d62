/// Bulk copy and comparison helpers, for processing millions of rows.
extension [UInt8] {
    /// - Returns: The range of the appended bytes.
    @discardableResult mutating func append(_ more: Span<UInt8>) -> Range<Int> {
        unsafe more.withUnsafeBufferPointer { unsafe append(contentsOf: $0) }
        return count - more.count..<count
    }

    mutating func overwrite(from start: Int, with new: Span<UInt8>) {
        precondition(start >= 0 && start + new.count <= count, "bytes are written beyond the end")
        unsafe withUnsafeMutableBytes { own in
            unsafe new.withUnsafeBytes {
                unsafe UnsafeMutableRawBufferPointer(rebasing: own[start...]).copyMemory(from: $0)
            }
        }
    }
}

extension Span<UInt8> {
    /// Returns the first offset from `start` at which the spans differ or one of them ends.
    func endOfMatch(with other: Span<UInt8>, from start: Int) -> Int {
        let end = Swift.min(count, other.count)
        var offset = start
        while offset + 8 <= end, word(at: offset) == other.word(at: offset) { offset += 8 }
        while offset < end, self[offset] == other[offset] { offset += 1 }
        return offset
    }

    /// Returns the first offset of `part`. Returns nil if it is absent, or shorter than eight bytes and not worth a
    /// search.
    func firstOffset(of part: Span<UInt8>) -> Int? {
        guard part.count >= 8, part.count <= count else { return nil }
        let firstWord = part.word(at: 0)
        for offset in 0...count - part.count where word(at: offset) == firstWord {
            if extracting(droppingFirst: offset).endOfMatch(with: part, from: 0) == part.count { return offset }
        }
        return nil
    }

    /// Returns eight bytes as one number, so that they can be compared in one step.
    @inline(__always)
    private func word(at offset: Int) -> UInt64 {
        // Safe: the load is bounds-checked, and every bit pattern is a valid `UInt64`.
        unsafe bytes.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self)
    }
}
