/// Input that is not text, in whole or in part. A search can miss the secrets in that part.
package struct BinaryInput: Sendable, Equatable {
    /// Completes the sentence "the input is".
    package let description: String
    /// A program that prints the text in such a file.
    package let reader: String
    /// The program that decompresses such a file with `-dc`.
    package private(set) var decompressor: String?
    /// True for data within a text, such as a response body in a log. False for a whole file, which `reader` can convert.
    package private(set) var isEmbedded: Bool = false

    package static let zip: BinaryInput = BinaryInput(description: "a zip archive", reader: "unzip -p")
    private static let gzip = compressed(with: "gzip", reader: "zcat -f FILE...")
    private static let zstd = compressed(with: "zstd", reader: "zstdcat")
    private static let bzip2 = compressed(with: "bzip2", reader: "bzcat")
    private static let gzipMagic: [UInt8] = [0x1F, 0x8B, 0x08]
    private static let compressions: [(magic: [UInt8], input: BinaryInput)] = [
        (gzipMagic, gzip),
        ([0x28, 0xB5, 0x2F, 0xFD], zstd),
        ([0xFD, 0x37, 0x7A, 0x58, 0x5A], compressed(with: "xz", reader: "xzcat")),
        ([0x04, 0x22, 0x4D, 0x18], compressed(with: "lz4", reader: "lz4cat")),
        ([0x50, 0x4B, 0x03, 0x04], zip),
    ]
    private static let formats: [(magic: [UInt8], input: BinaryInput)] = [
        (Array("LPKSHHRH".utf8), BinaryInput(description: "a systemd journal", reader: "journalctl --file")),
        (Array("%PDF-".utf8), BinaryInput(description: "a PDF document", reader: "pdftotext")),
    ]
    private static let magicStarts = ByteClass { byte in
        byte == UInt8(ascii: "B") || compressions.contains { $0.magic[0] == byte }
    }
    private static let unknown = BinaryInput(description: "binary data", reader: "strings")

    /// The control characters that text does not have. Zeros are allowed, because a truncated log has them.
    private static let controls = ByteClass { $0 < 0x20 && !"\0\u{07}\u{08}\t\n\u{0B}\u{0C}\r\u{1B}".utf8.contains($0) }
    private static let fileHeaderBytes: Int = 32
    private static let responseHeadBytes: Int = 4_096
    private static let responseHeadLines: Int = 64
    private static let windowBytes: Int = 512
    /// Random data has about 20 different control characters in one window. Logs with binary framing have a few.
    private static let distinctControlsMin: Int = 14

    /// Returns nil for text in any encoding.
    package static func detected(in bytes: [UInt8]) -> BinaryInput? {
        if let format = formats.first(where: { bytes.starts(with: $0.magic) }) { return format.input }
        if let compressed: BinaryInput = compressedPart(of: bytes) { return compressed }
        // In UTF-16, the bytes of ordinary characters can look like control characters.
        let encoding: PlainText.Encoding = .marked(in: bytes) ?? .utf8
        guard encoding == .utf8 else { return nil }
        let windows = stride(from: 0, to: bytes.count, by: windowBytes).lazy.map { bytes[$0...].prefix(windowBytes) }
        guard windows.contains(where: isBinary) else { return nil }
        let beginsAsText: Bool = !bytes.prefix(fileHeaderBytes).contains(where: controls.contains)
        return beginsAsText ? unknown.embedded : unknown
    }

    private static func compressed(with program: String, reader: String) -> BinaryInput {
        BinaryInput(description: "compressed with \(program)", reader: reader, decompressor: program)
    }

    private var embedded: BinaryInput { BinaryInput(description: description, reader: reader, isEmbedded: true) }

    /// The first compressed file, or else a compressed body.
    private static func compressedPart(of bytes: [UInt8]) -> BinaryInput? {
        // A gzip file ends with the highest byte of its original size (RFC 1952, section 2.3), which is below any text.
        let endsWithText: Bool = (bytes.last ?? 0) >= UInt8(ascii: "\t")
        var body: BinaryInput?
        var previousStart: Int = 0
        for start in bytes.indices where magicStarts.contains(bytes[start]) {
            guard let format: BinaryInput = compression(of: bytes[start...]) else { continue }
            let isContentEncoding: Bool = format == gzip || format == zstd
            guard isContentEncoding else { return format }
            guard isBody(after: bytes[previousStart..<start], inputEndsWithText: endsWithText) else { return format }
            body = format.embedded
            previousStart = start
        }
        return body
    }

    /// The format of a compressed file that starts with these bytes.
    package static func compression(of bytes: ArraySlice<UInt8>) -> BinaryInput? {
        // The fourth byte is the compression level.
        if bytes.starts(with: "BZh".utf8), bytes.dropFirst(4).starts(with: "1AY&SY".utf8) { return bzip2 }
        return compressions.first { bytes.starts(with: $0.magic) }?.input
    }

    /// `cat app.log*` puts a rotated log directly after an ordinary line, or at the end. In doubt the data counts as such a
    /// file, so that its secrets are not overlooked.
    private static func isBody(after preceding: ArraySlice<UInt8>, inputEndsWithText: Bool) -> Bool {
        // A zero is the end of another gzip file, or the padding of a tar archive.
        guard let lastByte: UInt8 = preceding.last, lastByte != 0 else { return false }
        let headBytes: [UInt8] = preceding.suffix(responseHeadBytes).filter { $0 != UInt8(ascii: "\r") }
        let head: String = String(decoding: headBytes, as: UTF8.self).lowercased()
        let hasEncodingHeader: Bool = head.split(separator: "\n").suffix(responseHeadLines).contains { line in
            line.contains("content-encoding") && (line.contains("gzip") || line.contains("zstd"))
        }
        if hasEncodingHeader { return true }
        let followsOrdinaryLine: Bool = head.hasSuffix("\n") && !head.hasSuffix("\n\n")
        return inputEndsWithText && !followsOrdinaryLine
    }

    /// A short window needs fewer control characters, but also bytes that are not UTF-8.
    private static func isBinary(_ window: ArraySlice<UInt8>) -> Bool {
        let distinctCount: Int = Set(window.lazy.filter(controls.contains)).count
        if distinctCount >= distinctControlsMin { return true }
        let isDense: Bool = distinctCount > 2 && distinctCount * windowBytes >= distinctControlsMin * window.count
        return isDense && String(validating: window, as: UTF8.self) == nil
    }
}
