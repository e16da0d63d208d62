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
        while let start: Int = text[position...].firstIndex(of: mark[0]) {
            if text[start...].starts(with: mark) {
                position = start + mark.count
                return true
            }
            position = start + 1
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
        private(set) var isBase64: Bool = true
        private var line: [UInt8] = []
        private var hasOnlyDigits: Bool = true

        init(capacity: Int) { digits.reserveCapacity(capacity) }

        var isAtLineStart: Bool { line.isEmpty }

        mutating func append(digits run: ArraySlice<UInt8>) { line += run }

        mutating func append(other byte: UInt8) {
            line.append(byte)
            hasOnlyDigits = false
        }

        mutating func endLine() {
            if hasOnlyDigits {
                digits += line
            } else if line.contains(UInt8(ascii: ":")) {
                // A line with a colon is a header, because base64 has no colons.
                header += String(decoding: line, as: UTF8.self) + "\n"
            } else {
                let unspaced: [UInt8] = line.filter { $0 != UInt8(ascii: " ") }
                if !unspaced.allSatisfy(isDigit) { isBase64 = false }
                digits += unspaced
            }
            hasOnlyDigits = true
            line.removeAll(keepingCapacity: true)
        }
    }

    private static func block(_ label: String, _ content: ArraySlice<UInt8>) -> PEM.Block? {
        var lines = Lines(capacity: content.count)
        var index = content.startIndex
        let isDigit: [Bool] = digitTable
        while index < content.endIndex {
            let runEnd: Int = content[index...].firstIndex { !isDigit[Int($0)] } ?? content.endIndex
            lines.append(digits: content[index..<runEnd])
            guard runEnd < content.endIndex else { break }
            let byte = content[runEnd]
            index = runEnd + 1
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
            default: lines.append(other: byte)
            }
        }
        lines.endLine()
        guard lines.isBase64, let bytes = decoded(lines.digits) else { return nil }
        return PEM.Block(label: label, bytes: bytes, header: lines.header)
    }

    /// Decodes padded base64. OpenSSL returns three bytes for every four digits, so those of the padding are removed.
    private static func decoded(_ digits: [UInt8]) -> [UInt8]? {
        guard digits.count.isMultiple(of: 4), !digits.isEmpty else { return nil }
        let padding = digits.suffix(2).count { $0 == UInt8(ascii: "=") }
        guard !digits.dropLast(padding).contains(UInt8(ascii: "=")) else { return nil }
        let paddedByteCount: Int = digits.count / 4 * 3
        let bytes = unsafe [UInt8](unsafeUninitializedCapacity: paddedByteCount) { bytes, count in
            count = max(0, Int(unsafe EVP_DecodeBlock(bytes.baseAddress, digits, CInt(digits.count))))
        }
        guard bytes.count == paddedByteCount else { return nil }
        return Array(bytes.dropLast(padding))
    }

    /// A large CRL has millions of digits, and a lookup is several times faster than the comparisons.
    private static let digitTable: [Bool] = (UInt8.min...UInt8.max).map(isDigit)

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
