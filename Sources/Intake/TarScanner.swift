/// Lists the regular files of a tar archive as its bytes arrive, without storing their content.
///
/// It reads the ustar and pax formats of POSIX, and the long names and large numbers of GNU tar.
package struct TarScanner: ~Copyable {
    package struct Malformed: Error, Equatable {}

    private enum Part {
        case header
        /// The content of a regular file.
        case file(name: String, modifiedAt: Int64)
        /// Data that gives the name or other values of the next entry.
        case longName, extendedHeader
        /// Padding, or the data of another kind of entry.
        case skipped
    }

    /// The values that replace those of the next header.
    private struct Overrides {
        var name: String?
        var byteCount: UInt64?
    }

    /// The limit for a long name, and for the extended attributes of one entry.
    package static let metadataBytesMax: UInt64 = 1 << 20
    private static let blockBytes: UInt64 = 512
    private static let nameField: Range<Int> = 0..<100
    private static let sizeField: Range<Int> = 124..<136
    private static let timeField: Range<Int> = 136..<148
    private static let checksumField: Range<Int> = 148..<156
    private static let typeOffset: Int = 156

    private var part: Part = .header
    private var remainingCount: UInt64 = TarScanner.blockBytes
    private var paddingCount: UInt64 = 0
    private var collected: [UInt8] = []
    private var content = FileSummary.Builder()
    private var overrides = Overrides()
    /// Whether the last block was an end marker. Without one, the archive is truncated.
    private var hasEndMarker: Bool = false

    package init() {}

    package var isComplete: Bool { hasEndMarker && collected.allSatisfy { $0 == 0 } }

    /// Returns the files that end within these bytes.
    package mutating func add(_ bytes: ArraySlice<UInt8>) throws(Malformed) -> [FileSummary] {
        var files: [FileSummary] = []
        var rest: ArraySlice<UInt8> = bytes
        while !rest.isEmpty {
            let piece: ArraySlice<UInt8> = rest.prefix(Int(clamping: remainingCount))
            rest = rest.dropFirst(piece.count)
            remainingCount -= UInt64(piece.count)
            switch part {
            case .header, .longName, .extendedHeader: collected += piece
            case .file: content.add(piece)
            case .skipped: break
            }
            while remainingCount == 0 { try finishPart(adding: &files) }
        }
        return files
    }

    private mutating func finishPart(adding files: inout [FileSummary]) throws(Malformed) {
        let bytes: [UInt8] = collected
        collected = []
        switch part {
        case .header: return try readHeader(bytes)
        case .file(let name, let modifiedAt): files.append(content.finish(path: name, modifiedAt: modifiedAt))
        case .longName: overrides.name = Self.text(bytes[...])
        case .extendedHeader: try readRecords(bytes[...])
        case .skipped: break
        }
        part = paddingCount > 0 ? .skipped : .header
        remainingCount = paddingCount > 0 ? paddingCount : Self.blockBytes
        paddingCount = 0
    }

    private mutating func readHeader(_ block: [UInt8]) throws(Malformed) {
        // Another archive can follow an end marker, if several were concatenated.
        hasEndMarker = block.allSatisfy { $0 == 0 }
        guard !hasEndMarker else {
            remainingCount = Self.blockBytes
            return
        }
        guard try Self.number(block[Self.checksumField]) == Self.checksum(of: block) else { throw Malformed() }
        remainingCount = try Self.number(block[Self.sizeField])

        switch Unicode.Scalar(block[Self.typeOffset]) {
        case "L", "x":
            guard remainingCount <= Self.metadataBytesMax else { throw Malformed() }
            part = block[Self.typeOffset] == UInt8(ascii: "L") ? .longName : .extendedHeader
        case "K", "g":
            part = .skipped
        // Links, devices, directories and pipes have no content. A hard link repeats an earlier file.
        case "1"..."6":
            part = .skipped
            remainingCount = 0
            overrides = Overrides()
        // The labels and directory listings of GNU tar.
        case "V", "D":
            part = .skipped
            overrides = Overrides()
        // POSIX treats an unknown type as a regular file.
        default:
            // A time before 1970 is negative.
            let modifiedAt: UInt64 = (try? Self.number(block[Self.timeField])) ?? 0
            part = .file(
                name: overrides.name ?? Self.text(block[Self.nameField]), modifiedAt: Int64(clamping: modifiedAt))
            remainingCount = overrides.byteCount ?? remainingCount
            overrides = Overrides()
        }
        paddingCount = (Self.blockBytes - remainingCount % Self.blockBytes) % Self.blockBytes
    }

    /// Each record has the form `LENGTH KEY=VALUE` and a line feed. The length includes all of that.
    private mutating func readRecords(_ bytes: ArraySlice<UInt8>) throws(Malformed) {
        var rest: ArraySlice<UInt8> = bytes
        while !rest.isEmpty {
            let digits: ArraySlice<UInt8> = rest.prefix { $0 != UInt8(ascii: " ") }
            guard let length = Int(Self.text(digits)), length > digits.count + 1, length <= rest.count else {
                throw Malformed()
            }
            let record: ArraySlice<UInt8> = rest.prefix(length).dropFirst(digits.count + 1).dropLast()
            rest = rest.dropFirst(length)
            let key: ArraySlice<UInt8> = record.prefix { $0 != UInt8(ascii: "=") }
            let value: String = Self.text(record.dropFirst(key.count + 1))
            if key.elementsEqual("path".utf8) { overrides.name = value }
            if key.elementsEqual("size".utf8) { overrides.byteCount = UInt64(value) }
        }
    }

    /// The sum of all bytes, with spaces in place of the checksum itself.
    private static func checksum(of block: [UInt8]) -> UInt64 {
        block.indices.reduce(0) { $0 + UInt64(checksumField.contains($1) ? UInt8(ascii: " ") : block[$1]) }
    }

    /// A field has octal digits, or a binary number after the byte 0x80.
    private static func number(_ field: ArraySlice<UInt8>) throws(Malformed) -> UInt64 {
        if field.first == 0x80 {
            let significant: ArraySlice<UInt8> = field.dropFirst().drop { $0 == 0 }
            guard significant.count <= MemoryLayout<UInt64>.size else { throw Malformed() }
            return significant.reduce(0) { $0 << 8 | UInt64($1) }
        }
        let digits: String = text(field).filter { $0 != " " }
        guard let value: UInt64 = digits.isEmpty ? 0 : UInt64(digits, radix: 8) else { throw Malformed() }
        return value
    }

    private static func text(_ field: ArraySlice<UInt8>) -> String {
        String(decoding: field.prefix { $0 != 0 }, as: UTF8.self)
    }
}
