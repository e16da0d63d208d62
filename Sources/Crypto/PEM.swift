internal import COpenSSL

/// Textual encoding (RFC 7468).
package enum PEM {
    package static let textBytesMax = 256 << 10
    package static let blocksMax = 16

    package struct Block: Equatable, Sendable {
        /// What stands after BEGIN, such as `CERTIFICATE`.
        package let label: String
        package let bytes: [UInt8]
        /// How the bytes are encrypted, as older private keys say it (RFC 1421 §4.6); empty for all else.
        package let header: String

        package init(label: String, bytes: [UInt8], header: String = "") {
            self.label = label
            self.bytes = bytes
            self.header = header
        }
    }

    /// Lines of 64 characters between the label's BEGIN and END lines, with a newline at the end.
    package static func encode(label: String, _ bytes: [UInt8], header: String = "") -> String {
        guard let bio = unsafe BIO_new(BIO_s_mem()) else { preconditionFailure("PEM failed: out of memory") }
        defer { unsafe BIO_free(bio) }
        let written = unsafe bytes.withUnsafeBufferPointer { bytes in
            unsafe PEM_write_bio(bio, label, header, bytes.baseAddress, bytes.count)
        }
        precondition(written > 0, "PEM failed: out of memory")
        var text = [UInt8](repeating: 0, count: unsafe cossl_bio_pending(bio))
        let count = unsafe text.withUnsafeMutableBytes { text in
            unsafe BIO_read(bio, text.baseAddress, CInt(text.count))
        }
        return String(decoding: text.prefix(Int(max(0, count))), as: UTF8.self)
    }

    /// All blocks, in order. Text around them is ignored (RFC 7468 §5.2), and so is what pasting does to them: lines of any
    /// length, none at all, indented or quoted ones, and line ends that a program wrote as `\n`. A broken block is refused, and
    /// so is a text without any.
    ///
    /// - Parameter bytesMax: of the text; a long revocation list is longer than anything else.
    package static func decode(_ text: String, bytesMax: Int = textBytesMax, blocksMax: Int = blocksMax) throws(CryptoError) -> [Block] {
        try decode(Array(text.utf8), bytesMax: bytesMax, blocksMax: blocksMax)
    }

    package static func decode(_ source: [UInt8], bytesMax: Int = textBytesMax, blocksMax: Int = blocksMax) throws(CryptoError) -> [Block] {
        guard source.count <= bytesMax, !source.contains(0) else { throw .malformed(.pem) }
        var scan = PEMScan(source)
        let blocks = scan.blocks(countMax: blocksMax)
        guard let blocks, !blocks.isEmpty else { throw .malformed(.pem) }
        return blocks
    }
}
