import Crypto
import TrustStore

/// The end of an audit export that has a MAC. The chain hash of the last entry depends on every earlier entry, so the MAC
/// covers only that hash. It starts with an ID of the data key, because a backup from before a rotation cannot check it.
package struct ExportMAC: Sendable {
    private static let keyIDBytes: Int = 8

    let chain: [UInt8]
    private let mac: [UInt8]
    private let file: String

    package init(_ mac: [UInt8], chain: [UInt8], file: String) {
        self.mac = mac
        self.chain = chain
        self.file = file
    }

    static func of(_ chain: [UInt8], dataKey: SecretBytes) -> [UInt8] {
        keyID(of: dataKey) + HMAC(.sha256).authenticate(chain, key: macKey(from: dataKey))
    }

    /// Returns false for the MAC of another key, and throws for a wrong one.
    func isConfirmed(by dataKey: SecretBytes) throws(BackupFault) -> Bool {
        guard mac.starts(with: Self.keyID(of: dataKey)) else { return false }
        let tag: [UInt8] = Array(mac.dropFirst(Self.keyIDBytes))
        guard HMAC(.sha256).isValid(tag.span, for: chain.span, key: Self.macKey(from: dataKey)) else {
            throw BackupFault(
                description:
                    "the audit export \(file) was changed after it was written; move it away, or use another copy")
        }
        return true
    }

    private static func keyID(of dataKey: SecretBytes) -> [UInt8] {
        Array(HMAC(.sha256).authenticate(Array("credence export key id".utf8), key: dataKey).prefix(keyIDBytes))
    }

    private static func macKey(from dataKey: SecretBytes) -> SecretBytes {
        SecretBytes(HMAC(.sha256).authenticate(Array("credence export mac".utf8), key: dataKey))
    }
}

extension Member {
    /// Nil on a verifier, which has no data key, and while members of the previous release may read the export.
    package func exportMAC(of chain: [UInt8]) -> [UInt8]? {
        guard !identity.isVerifier, view.state.supports(.authenticatedBackups) else { return nil }
        return ExportMAC.of(chain, dataKey: identity.custody.dataKey.bytes)
    }
}
