import Notation

/// The serial numbers of one CRL, as they came: in chunks, in order. A copy shares the chunks.
package struct RevokedSerials: Sendable, Equatable {
    /// By sequence.
    private(set) var chunks: [RevokedSerialsRecord] = []

    package var count: Int { chunks.reduce(0) { $0 + $1.count } }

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
        guard let chunk = chunk(for: serial) else { return false }
        let place = (0..<chunk.count).partitioningIndex { !chunk.serial(at: $0).lexicographicallyPrecedes(serial) }
        return place < chunk.count && chunk.serial(at: place).elementsEqual(serial)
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
