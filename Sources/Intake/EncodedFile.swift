import Crypto
import JOSE
import Notation

/// A file or pasted text whose encoding is known, but not yet whether it contains certificates, keys or requests.
enum EncodedFile {
    /// The PEM blocks, without any surrounding text.
    case blocks([PEM.Block])
    /// A single object in DER or in bare base64.
    case der([UInt8])

    static let bytesMax: Int = 1 << 20
    private static let sequenceTag: UInt8 = 0x30

    /// Returns nil if the input is neither PEM nor DER.
    init?(_ bytes: [UInt8]) {
        guard bytes.count <= Self.bytesMax else { return nil }
        if Self.isLikelyDER(bytes) {
            self = .der(bytes)
            return
        }
        let text = PlainText.searchable(bytes)
        // The size of the input limits the number of blocks.
        if let blocks = try? PEM.decode(text, bytesMax: Self.bytesMax, blocksMax: .max) {
            self = .blocks(blocks)
        } else if let der = Self.der(inBareBase64: text) {
            self = .der(der)
        } else {
            return nil
        }
    }

    /// DER starts with a SEQUENCE. Its length is either in long form, which text never has, or in short form and
    /// exactly the size of the remaining input.
    private static func isLikelyDER(_ bytes: [UInt8]) -> Bool {
        guard bytes.count > 2, bytes[0] == sequenceTag else { return false }
        let hasLongForm: Bool = bytes[1] & 0x80 != 0
        return hasLongForm || Int(bytes[1]) == bytes.count - 2
    }

    private static func der(inBareBase64 text: String) -> [UInt8]? {
        guard !text.contains("BEGIN") else { return nil }
        let digits: String = PlainText.visible(text).filter { !$0.isWhitespace }
        guard let der = Base64.decode(digits), der.first == sequenceTag else { return nil }
        return der
    }

    /// Returns true if input that failed to parse looks like damaged PEM.
    static func isBroken(_ bytes: [UInt8]) -> Bool {
        bytes.count <= bytesMax && PlainText.searchable(bytes).contains("BEGIN ")
    }

    static let brokenText: String =
        "the PEM data is truncated or damaged; check the BEGIN and END lines, their hyphens and the text between them"

    /// Describes the types of the blocks, for an error message about unexpected content.
    static func names(_ blocks: [PEM.Block]) -> String {
        var names: [String] = []
        for block in blocks {
            let name = name(block.label)
            if !names.contains(name) { names.append(name) }
        }
        return names.joined(separator: " and ")
    }

    private static func name(_ label: String) -> String {
        switch label {
        case "CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE": "a certificate"
        case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST": "a certificate request"
        case "X509 CRL": "a CRL"
        case "PKCS7", "CMS": "PKCS #7"
        case "OPENSSH PRIVATE KEY": "an OpenSSH private key"
        case _ where label.hasSuffix("PRIVATE KEY"): "a private key"
        case _ where label.hasSuffix("PUBLIC KEY"): "a public key"
        default: "an unrecognized PEM block"
        }
    }
}
