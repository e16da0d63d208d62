import Notation

/// Serial numbers of one length, packed in strictly ascending order.
package struct PackedSerials: Sendable, Hashable {
    /// The length of each serial number in bytes.
    package let length: Int
    package private(set) var bytes: [UInt8]

    package init(length: Int, bytes: [UInt8] = []) {
        self.length = length
        self.bytes = bytes
    }

    package var count: Int { bytes.count / length }

    /// The most serial numbers of this length that one log entry or one row holds.
    var chunkCountMax: Int { StateLimits.revokedSerialsBytesMax / length }

    var isAscending: Bool {
        (1..<max(1, count)).allSatisfy { order(of: $0 - 1, and: $0, in: self) == .before }
    }

    func serial(at position: Int) -> ArraySlice<UInt8> { bytes[position * length..<(position + 1) * length] }

    func contains(_ wanted: [UInt8]) -> Bool {
        let position: Int = (0..<count).partitioningIndex { !serial(at: $0).lexicographicallyPrecedes(wanted) }
        return position < count && serial(at: position).elementsEqual(wanted)
    }

    enum Order { case before, equal, after }

    /// Compares one of these serial numbers with one of `other`, which must have the same length.
    func order(of position: Int, and otherPosition: Int, in other: PackedSerials) -> Order {
        var offset: Int = 0
        while offset < length {
            let own: UInt8 = bytes[position * length + offset]
            let theirs: UInt8 = other.bytes[otherPosition * length + offset]
            if own != theirs { return own < theirs ? .before : .after }
            offset += 1
        }
        return .equal
    }

    mutating func append(_ serial: ArraySlice<UInt8>) { bytes += serial }

    /// Appends the serial numbers that `other` has at these positions.
    mutating func append(_ positions: Range<Int>, of other: PackedSerials) {
        bytes += other.bytes[positions.lowerBound * length..<positions.upperBound * length]
    }

    /// The serial numbers that are in exactly one of the two lists. It is fast if `toggled` is short.
    func symmetricDifference(_ toggled: PackedSerials) -> PackedSerials {
        var result = PackedSerials(length: length)
        result.bytes.reserveCapacity(bytes.count + toggled.bytes.count)
        var nextToCopy = 0
        for position in 0..<toggled.count {
            let insertionPoint = (0..<count).partitioningIndex { order(of: $0, and: position, in: toggled) != .before }
            result.append(nextToCopy..<insertionPoint, of: self)
            let isInBoth = insertionPoint < count && order(of: insertionPoint, and: position, in: toggled) == .equal
            if isInBoth {
                nextToCopy = insertionPoint + 1
            } else {
                result.append(position..<position + 1, of: toggled)
                nextToCopy = insertionPoint
            }
        }
        result.append(nextToCopy..<count, of: self)
        return result
    }

    /// Walks through both lists once, and keeps the serial numbers that `isKept` selects.
    func merged(with other: PackedSerials, isKept: (_ isOwn: Bool, _ isOthers: Bool) -> Bool) -> PackedSerials {
        var result = PackedSerials(length: length)
        var position: Int = 0
        var otherPosition: Int = 0
        while position < count, otherPosition < other.count {
            // A run of serial numbers that are in the same lists is copied at once.
            let first: Order = order(of: position, and: otherPosition, in: other)
            let start: Int = first == .after ? otherPosition : position
            repeat {
                if first != .after { position += 1 }
                if first != .before { otherPosition += 1 }
            } while position < count && otherPosition < other.count
                && order(of: position, and: otherPosition, in: other) == first
            guard isKept(first != .after, first != .before) else { continue }
            result.append(start..<(first == .after ? otherPosition : position), of: first == .after ? other : self)
        }
        if isKept(true, false) { result.append(position..<count, of: self) }
        if isKept(false, true) { result.append(otherPosition..<other.count, of: other) }
        return result
    }

    /// Divides the serial numbers into the chunks of a CRL, numbered from `first`.
    func chunks(ofList id: String, from first: Int) -> [RevokedSerialsRecord] {
        let chunkBytesMax = chunkCountMax * length
        return stride(from: 0, to: bytes.count, by: chunkBytesMax).enumerated().map { number, start in
            let end = min(start + chunkBytesMax, bytes.count)
            return RevokedSerialsRecord(
                list: id, sequence: Int64(first + number), length: length, bytes: Array(bytes[start..<end]))
        }
    }
}

/// A set of serial numbers has one group for each length, shortest first. No group is empty.
extension [PackedSerials] {
    package var serialCount: Int { reduce(0) { $0 + $1.count } }
    var byteCount: Int { reduce(0) { $0 + $1.bytes.count } }

    package func union(_ other: [PackedSerials]) -> [PackedSerials] { merged(with: other) { $0 || $1 } }
    package func subtracting(_ other: [PackedSerials]) -> [PackedSerials] { merged(with: other) { $0 && !$1 } }
    func symmetricDifference(_ other: [PackedSerials]) -> [PackedSerials] { merged(with: other) { $0 != $1 } }

    private func merged(with other: [PackedSerials], isKept: (Bool, Bool) -> Bool) -> [PackedSerials] {
        if other.isEmpty { return isKept(true, false) ? self : [] }
        if isEmpty { return isKept(false, true) ? other : [] }
        let groups: [PackedSerials] = (1...RevocationSet.markedLength).map { length in
            group(ofLength: length).merged(with: other.group(ofLength: length), isKept: isKept)
        }
        return groups.filter { $0.count > 0 }
    }

    private func group(ofLength length: Int) -> PackedSerials {
        first { $0.length == length } ?? PackedSerials(length: length)
    }
}

extension RevokedSerials {
    /// Every revoked serial number. The time that this takes grows with the CRL, so it must not run on a loop.
    package var groups: [PackedSerials] {
        let groups: [PackedSerials] = (1...RevocationSet.markedLength).map { length in
            let chunked: PackedSerials = chunkedSerials(ofLength: length)
            return toggled[length].map(chunked.symmetricDifference) ?? chunked
        }
        return groups.filter { $0.count > 0 }
    }

    /// The serial numbers of one length that have these positions in the chunks. The result is shorter if they have too few.
    func chunkedSerials(ofLength length: Int, at positions: Range<Int> = 0..<Int.max) -> PackedSerials {
        var found = PackedSerials(length: length)
        var chunkStart = 0
        for chunk in chunks where chunk.length == length {
            let wanted = positions.clamped(to: chunkStart..<chunkStart + chunk.count)
            let wantedInChunk = (wanted.lowerBound - chunkStart)..<(wanted.upperBound - chunkStart)
            found.append(wantedInChunk, of: PackedSerials(length: length, bytes: chunk.bytes))
            chunkStart += chunk.count
        }
        return found
    }
}
