/// The form in which the audit archive stores a report of last use. Unpacking restores every byte, so the hash chain holds.
///
/// Reports list the same IDs every day. Each list item of the form `"ID",` that follows a comma is therefore replaced with a
/// number. A run of such items is a zero byte, a byte with their count, and three bytes for each number, highest first. The
/// payload is JSON, so it has no zero byte of its own.
enum PackedUseReport {
    struct Malformed: Error {}

    private static let beginning: [UInt8] = Array(#"{"v":1,"kind":"note_use","#.utf8)
    private static let marker: UInt8 = 0
    private static let numberBytes: Int = 3
    private static let comma: UInt8 = UInt8(ascii: ",")
    private static let quote: UInt8 = UInt8(ascii: "\"")

    /// Returns nil unless the payload is a report that becomes shorter.
    ///
    /// - Parameter number: returns the number of an item, below 2^24. Nil leaves the item as it is.
    static func pack(_ payload: [UInt8], number: (ArraySlice<UInt8>) throws -> Int?) rethrows -> [UInt8]? {
        guard payload.starts(with: beginning), !payload.contains(marker) else { return nil }
        var packed: [UInt8] = []
        /// Where the count of the current run is. Nil outside a run.
        var countPosition: Int?
        var rest: ArraySlice<UInt8> = payload[...]
        while let end: Int = rest.firstIndex(of: comma) {
            let piece: ArraySlice<UInt8> = rest[...end]
            rest = rest[(end + 1)...]
            guard isItem(piece), let value: Int = try number(piece) else {
                packed += piece
                countPosition = nil
                continue
            }
            if let position: Int = countPosition, packed[position] < .max {
                packed[position] += 1
            } else {
                packed += [marker, 1]
                countPosition = packed.count - 1
            }
            packed += [16, 8, 0].map { UInt8(truncatingIfNeeded: value >> $0) }
        }
        packed += rest
        return packed.count < payload.count ? packed : nil
    }

    /// - Parameter item: returns the item that has a number.
    static func unpack(_ packed: [UInt8], item: (Int) throws -> ArraySlice<UInt8>?) throws -> [UInt8] {
        var payload: [UInt8] = []
        var rest: ArraySlice<UInt8> = packed[...]
        while let start: Int = rest.firstIndex(of: marker) {
            payload += rest[..<start]
            rest = rest[(start + 1)...]
            guard let count: UInt8 = rest.popFirst(), rest.count >= Int(count) * numberBytes else { throw Malformed() }
            for _ in 0..<count {
                let number: Int = rest.prefix(numberBytes).reduce(0) { $0 << 8 | Int($1) }
                rest.removeFirst(numberBytes)
                guard let bytes: ArraySlice<UInt8> = try item(number) else { throw Malformed() }
                payload += bytes
            }
        }
        return payload + rest
    }

    private static func isItem(_ piece: ArraySlice<UInt8>) -> Bool {
        piece.first == quote && piece.dropFirst().firstIndex(of: quote) == piece.endIndex - 2
    }
}
