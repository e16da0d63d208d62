internal import COpenSSL

/// Splits text into PEM blocks.
struct PEMScan {
    private static let begin = Array("-----BEGIN ".utf8)
    private static let end = Array("-----END ".utf8)
    private static let labelBytesMax: Int = 64

    private let text: [UInt8]
    private var position: Int = 0

    init(_ text: [UInt8]) { self.text = text }

    /// Returns nil if a block is malformed or there are more than `countMax` blocks.
    mutating func blocks(countMax: Int) -> [PEM.Block]? {
        var blocks: [PEM.Block] = []
        while skip(past: Self.begin) {
            guard blocks.count < countMax, let label = label() else { return nil }
            let start = position
            guard skip(past: Self.end) else { return nil }
            let content = start..<(position - Self.end.count)
            guard self.label() == label, let block = Self.block(label, text[content]) else { return nil }
            blocks.append(block)
        }
        return blocks
    }

    /// Returns false if `mark` does not occur in the remaining text.
    private mutating func skip(past mark: [UInt8]) -> Bool {
        while position + mark.count <= text.count {
            if text[position] == mark[0], mark.indices.allSatisfy({ text[position + $0] == mark[$0] }) {
                position += mark.count
                return true
            }
            position += 1
        }
        return false
    }

    /// Reads a label and the five hyphens that follow it.
    private mutating func label() -> String? {
        var label: [UInt8] = []
        while position < text.count, text[position] != UInt8(ascii: "-"), label.count <= Self.labelBytesMax {
            label.append(text[position])
            position += 1
        }
        var hyphens = 0
        while position < text.count, hyphens < 5, text[position] == UInt8(ascii: "-") {
            hyphens += 1
            position += 1
        }
        return hyphens == 5 && !label.isEmpty ? String(decoding: label, as: UTF8.self) : nil
    }

    // MARK: - Inside a block

    /// Sorts the lines of a block into header lines and base64 digits.
    private struct Lines {
        private(set) var header: String = ""
        private(set) var digits: [UInt8] = []
        private var line: [UInt8] = []

        init(capacity: Int) { digits.reserveCapacity(capacity) }

        var isAtLineStart: Bool { line.isEmpty }

        mutating func append(_ byte: UInt8) { line.append(byte) }

        mutating func endLine() {
            // A line with a colon is a header, because base64 has no colons.
            if line.contains(UInt8(ascii: ":")) {
                header += String(decoding: line, as: UTF8.self) + "\n"
            } else {
                digits += line.lazy.filter { $0 != UInt8(ascii: " ") }
            }
            line.removeAll(keepingCapacity: true)
        }
    }

    private static func block(_ label: String, _ content: ArraySlice<UInt8>) -> PEM.Block? {
        var lines = Lines(capacity: content.count)
        var index = content.startIndex
        while index < content.endIndex {
            let byte = content[index]
            index += 1
            let next: UInt8? = index < content.endIndex ? content[index] : nil
            switch byte {
            case UInt8(ascii: "\n"), UInt8(ascii: "\r"): lines.endLine()
            // An escaped line break, as in a JSON string, also ends the line.
            case UInt8(ascii: "\\") where next == UInt8(ascii: "n") || next == UInt8(ascii: "r"):
                index += 1
                lines.endLine()
            case UInt8(ascii: "\t"): continue
            // Skip email quote markers at the start of a line.
            case UInt8(ascii: ">") where lines.isAtLineStart: continue
            case UInt8(ascii: " ") where lines.isAtLineStart: continue
            // Skip a no-break space (U+00A0) in UTF-8.
            case 0xC2 where next == 0xA0: index += 1
            default: lines.append(byte)
            }
        }
        lines.endLine()
        guard let bytes = decoded(lines.digits) else { return nil }
        return PEM.Block(label: label, bytes: bytes, header: lines.header)
    }

    /// Decodes padded base64. OpenSSL returns three bytes for every four digits, so those of the padding are removed.
    private static func decoded(_ digits: [UInt8]) -> [UInt8]? {
        guard digits.count.isMultiple(of: 4), !digits.isEmpty, digits.allSatisfy(isDigit) else { return nil }
        let padding = digits.suffix(2).count { $0 == UInt8(ascii: "=") }
        guard !digits.dropLast(padding).contains(UInt8(ascii: "=")) else { return nil }
        let paddedByteCount: Int = digits.count / 4 * 3
        let bytes = unsafe [UInt8](unsafeUninitializedCapacity: paddedByteCount) { bytes, count in
            count = max(0, Int(unsafe EVP_DecodeBlock(bytes.baseAddress, digits, CInt(digits.count))))
        }
        guard bytes.count == paddedByteCount else { return nil }
        return Array(bytes.dropLast(padding))
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"),
            UInt8(ascii: "+"), UInt8(ascii: "/"), UInt8(ascii: "="):
            true
        default: false
        }
    }
}
