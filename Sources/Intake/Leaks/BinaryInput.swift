/// Input that is not text, in whole or in part. A search can miss the secrets in that part.
package struct BinaryInput: Sendable, Equatable {
    /// Completes the sentence "the input is".
    package let description: String
    /// A program that prints the text in such a file.
    package let reader: String

    private static let bzip2 = compressed(with: "bzip2", reader: "bzcat")
    private static let compressions: [(magic: [UInt8], input: BinaryInput)] = [
        ([0x1F, 0x8B, 0x08], compressed(with: "gzip", reader: "zcat -f FILE...")),
        ([0x28, 0xB5, 0x2F, 0xFD], compressed(with: "zstd", reader: "zstdcat")),
        ([0xFD, 0x37, 0x7A, 0x58, 0x5A], compressed(with: "xz", reader: "xzcat")),
        ([0x04, 0x22, 0x4D, 0x18], compressed(with: "lz4", reader: "lz4cat")),
        ([0x50, 0x4B, 0x03, 0x04], BinaryInput(description: "a zip archive", reader: "unzip -p")),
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
    private static let windowBytes: Int = 512
    /// Random data has about 20 different control characters in one window. Logs with binary framing have a few.
    private static let distinctControlsMin: Int = 14

    /// Returns nil for text in any encoding.
    package static func detected(in bytes: [UInt8]) -> BinaryInput? {
        if let format = formats.first(where: { bytes.starts(with: $0.magic) }) { return format.input }
        for start in bytes.indices where magicStarts.contains(bytes[start]) {
            if let compressed: BinaryInput = compression(of: bytes[start...]) { return compressed }
        }
        // In UTF-16, the bytes of ordinary characters can look like control characters.
        guard !PlainText.hasUTF16Mark(bytes) else { return nil }
        let windows = stride(from: 0, to: bytes.count, by: windowBytes).lazy.map { bytes[$0...].prefix(windowBytes) }
        return windows.contains(where: isBinary) ? unknown : nil
    }

    private static func compressed(with program: String, reader: String) -> BinaryInput {
        BinaryInput(description: "compressed with \(program)", reader: reader)
    }

    /// The format of a compressed file that starts with these bytes.
    package static func compression(of bytes: ArraySlice<UInt8>) -> BinaryInput? {
        // The fourth byte is the compression level.
        if bytes.starts(with: "BZh".utf8), bytes.dropFirst(4).starts(with: "1AY&SY".utf8) { return bzip2 }
        return compressions.first { bytes.starts(with: $0.magic) }?.input
    }

    /// A short window needs fewer control characters, but also bytes that are not UTF-8.
    private static func isBinary(_ window: ArraySlice<UInt8>) -> Bool {
        let distinctCount: Int = Set(window.lazy.filter(controls.contains)).count
        if distinctCount >= distinctControlsMin { return true }
        let isDense: Bool = distinctCount > 2 && distinctCount * windowBytes >= distinctControlsMin * window.count
        return isDense && String(validating: window, as: UTF8.self) == nil
    }
}
