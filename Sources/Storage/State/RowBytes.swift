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
    func endOfSame(as other: Span<UInt8>, from start: Int) -> Int {
        let end = Swift.min(count, other.count)
        var place = start
        while place + 8 <= end, word(at: place) == other.word(at: place) { place += 8 }
        while place < end, self[place] == other[place] { place += 1 }
        return place
    }

    /// Returns the first offset of `part`. Returns nil if it is absent, or shorter than eight bytes and not worth a
    /// search.
    func firstPlace(of part: Span<UInt8>) -> Int? {
        guard part.count >= 8, part.count <= count else { return nil }
        let beginning = part.word(at: 0)
        for place in 0...count - part.count where word(at: place) == beginning {
            if extracting(droppingFirst: place).endOfSame(as: part, from: 0) == part.count { return place }
        }
        return nil
    }

    @inline(__always)
    private func word(at place: Int) -> UInt64 {
        // Safe: the load is bounds-checked, and every bit pattern is a valid `UInt64`.
        unsafe bytes.unsafeLoadUnaligned(fromByteOffset: place, as: UInt64.self)
    }
}
