import Crypto
import TrustStore

/// Authenticates an audit export. The chain hash of its last entry depends on every earlier entry, so the MAC covers only
/// that hash. It starts with the ID of the data key, because a backup from before a rotation cannot check it.
enum ExportMAC {
    enum Verdict {
        case valid, invalid, otherKey
    }

    private static let tagBytes: Int = 32

    static func of(_ chain: [UInt8], key: KeyCustody.DataKey) -> [UInt8] {
        key.id + HMAC(.sha256).authenticate(chain, key: macKey(from: key))
    }

    static func check(_ mac: [UInt8], of chain: [UInt8], key: KeyCustody.DataKey) -> Verdict {
        guard mac.dropLast(tagBytes).elementsEqual(key.id) else { return .otherKey }
        let tag: [UInt8] = mac.suffix(tagBytes)
        return HMAC(.sha256).isValid(tag.span, for: chain.span, key: macKey(from: key)) ? .valid : .invalid
    }

    private static func macKey(from key: KeyCustody.DataKey) -> SecretBytes {
        SecretBytes(HMAC(.sha256).authenticate(Array("credence export mac".utf8), key: key.bytes))
    }
}

extension Member {
    /// Nil on a verifier, which has no data key, and while members of the previous release may read the export.
    package func exportMAC(of chain: [UInt8]) -> [UInt8]? {
        guard !identity.isVerifier, view.state.supports(.authenticatedBackups) else { return nil }
        return ExportMAC.of(chain, key: identity.custody.dataKey)
    }
}
