import Crypto
import Intake

/// Replaces blocks in a PEM file, and keeps every other byte.
enum PEMDocument {
    private static let begin: [UInt8] = Array("-----BEGIN ".utf8)
    private static let end: [UInt8] = Array("-----END ".utf8)
    private static let hyphens: [UInt8] = Array("-----".utf8)
    /// The last two are the escaped forms in JSON strings and environment files.
    private static let lineBreaks: [[UInt8]] = ["\r\n", "\n", "\\r\\n", "\\n"].map { Array($0.utf8) }

    /// - Parameter replacement: Receives each block with its BEGIN and END lines. It returns the new block in PEM format,
    ///   or nil to keep the old one.
    static func replacingBlocks(in bytes: [UInt8], with replacement: ([UInt8]) -> String?) -> [UInt8] {
        var result: [UInt8] = []
        var rest: ArraySlice<UInt8> = bytes[...]
        while let opening = rest.firstRange(of: begin), let closing = rest[opening.upperBound...].firstRange(of: end),
            let finalHyphens = rest[closing.upperBound...].firstRange(of: hyphens)
        {
            let block: [UInt8] = Array(rest[opening.lowerBound..<finalHyphens.upperBound])
            result += rest[..<opening.lowerBound]
            if let text = replacement(block) {
                result += Array(text.utf8).split(separator: UInt8(ascii: "\n")).joined(separator: separator(in: block))
            } else {
                result += block
            }
            rest = rest[finalHyphens.upperBound...]
        }
        return result + rest
    }

    /// Nil unless the block has exactly one certificate.
    static func certificate(in block: [UInt8]) -> Certificate? {
        guard let found = try? CertificateFile(block).certificates, found.count == 1 else { return nil }
        return found[0]
    }

    /// The line break and the indentation that follow the BEGIN line.
    private static func separator(in block: [UInt8]) -> [UInt8] {
        let label: ArraySlice<UInt8> = block.dropFirst(begin.count)
        let labelEnd = label.firstRange(of: hyphens)?.upperBound ?? label.endIndex
        let content = label[labelEnd...]
        guard let lineBreak = lineBreaks.first(where: { content.starts(with: $0) }) else { return [UInt8(ascii: "\n")] }
        let indentation = content.dropFirst(lineBreak.count).prefix {
            $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t")
        }
        return lineBreak + indentation
    }
}
