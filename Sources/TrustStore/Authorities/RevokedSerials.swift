import Notation

/// The serial numbers of one CRL, as they came: in chunks, in order. A copy shares the chunks.
package struct RevokedSerials: Sendable, Equatable {
    /// By sequence.
    private(set) var chunks: [RevokedSerialsRecord] = []
    /// All amendments together, by length. A serial number is revoked if it is either here or in a chunk, but not in both.
    private(set) var toggled: [Int: PackedSerials] = [:]
    private(set) var amendmentCount: Int = 0
    private(set) var amendmentByteCount: Int = 0

    /// The number of serial numbers in the chunks, without the amendments.
    package var count: Int { chunks.reduce(0) { $0 + $1.count } }

    mutating func insert(_ amendment: RevokedSerialsAmendment) {
        let changed: PackedSerials = amendment.toggled.packed
        toggled[changed.length] = toggled[changed.length]?.symmetricDifference(changed) ?? changed
        amendmentCount += 1
        amendmentByteCount += changed.bytes.count
    }

    /// In its place, whatever the order in which chunks are read back.
    mutating func insert(_ chunk: RevokedSerialsRecord) {
        let place = chunks.lastIndex { $0.sequence <= chunk.sequence }
        if let place, chunks[place].sequence == chunk.sequence {
            chunks[place] = chunk
        } else {
            chunks.insert(chunk, at: place.map { $0 + 1 } ?? 0)
        }
    }

    /// In time that grows with the logarithm of how many there are.
    package func contains(_ serial: [UInt8]) -> Bool {
        let isToggled: Bool = toggled[serial.count]?.contains(serial) ?? false
        return isInChunks(serial) != isToggled
    }

    /// - Parameter length: The greatest length that a list can have.
    func mayContain(length: Int) -> Bool { chunks.last?.length == length || toggled[length] != nil }

    private func isInChunks(_ serial: [UInt8]) -> Bool {
        guard let chunk = chunk(for: serial) else { return false }
        return PackedSerials(length: chunk.length, bytes: chunk.bytes).contains(serial)
    }

    /// The last one that does not begin after it.
    private func chunk(for serial: [UInt8]) -> RevokedSerialsRecord? {
        let low = chunks.partitioningIndex { chunk in
            chunk.length != serial.count ? chunk.length > serial.count : serial.lexicographicallyPrecedes(chunk.serial(at: 0))
        }
        guard low > 0, chunks[low - 1].length == serial.count else { return nil }
        return chunks[low - 1]
    }
}
