internal import COpenSSL

/// Splits text into PEM blocks.
struct PEMScan {
    private static let begin = Array("-----BEGIN ".utf8)
    private static let end = Array("-----END ".utf8)
    private static let labelBytesMax = 64

    private let text: [UInt8]
    private var position = 0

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

    private static func block(_ label: String, _ content: ArraySlice<UInt8>) -> PEM.Block? {
        var digits: [UInt8] = []
        digits.reserveCapacity(content.count)
        var header = ""
        var line: [UInt8] = []
        var index = content.startIndex
        // A line with a colon is a header, because base64 has no colons.
        var isHeader = false
        func endLine() {
            if isHeader {
                header += String(decoding: line, as: UTF8.self) + "\n"
            } else {
                digits += line.lazy.filter { $0 != UInt8(ascii: " ") }
            }
            line.removeAll(keepingCapacity: true)
            isHeader = false
        }
        while index < content.endIndex {
            let byte = content[index]
            index += 1
            switch byte {
            case UInt8(ascii: "\n"), UInt8(ascii: "\r"): endLine()
            case UInt8(ascii: "\\")
            where index < content.endIndex
                && (content[index] == UInt8(ascii: "n") || content[index] == UInt8(ascii: "r")):
                index += 1
                endLine()
            case UInt8(ascii: "\t"): continue
            // Skip email quote markers at the start of a line.
            case UInt8(ascii: ">") where line.isEmpty: continue
            case UInt8(ascii: " ") where line.isEmpty: continue
            // Skip a no-break space (U+00A0) in UTF-8.
            case 0xC2 where index < content.endIndex && content[index] == 0xA0: index += 1
            case UInt8(ascii: ":"):
                isHeader = true
                line.append(byte)
            default: line.append(byte)
            }
        }
        endLine()
        return decoded(digits).map { PEM.Block(label: label, bytes: $0, header: header) }
    }

    private static func decoded(_ digits: [UInt8]) -> [UInt8]? {
        guard digits.count.isMultiple(of: 4), !digits.isEmpty, digits.allSatisfy(isDigit) else { return nil }
        let padding = digits.suffix(2).count { $0 == UInt8(ascii: "=") }
        guard !digits.dropLast(padding).contains(UInt8(ascii: "=")) else { return nil }
        let bytes = unsafe [UInt8](unsafeUninitializedCapacity: digits.count / 4 * 3) { bytes, count in
            count = max(0, Int(unsafe EVP_DecodeBlock(bytes.baseAddress, digits, CInt(digits.count))))
        }
        return bytes.count == digits.count / 4 * 3 ? Array(bytes.dropLast(padding)) : nil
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
