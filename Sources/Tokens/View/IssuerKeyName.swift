internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import Raft
internal import TrustStore

/// Identifies an issuer's key in tokens derived from a token that the key signed. The name is valid until the issuer
/// removes the key, the issuer is removed, or the access that it grants is reduced.
struct IssuerKeyName: Sendable, Equatable {
    let issuer: String
    /// Changes when the issuer's access is reduced, so that all earlier names stop matching.
    private let narrowedVersion: LogIndex
    private let hash: String

    init(_ key: IssuerKey, of issuer: IssuerRecord) {
        self.issuer = issuer.name
        narrowedVersion = issuer.narrowedVersion
        hash = Base64URL.encode(SHA256.hash(key.publicKey))
    }

    /// Returns nil if the string identifies another kind of key.
    init?(_ text: String) {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 3, let version = UInt64(parts[1]) else { return nil }
        issuer = String(parts[0])
        narrowedVersion = LogIndex(version)
        hash = String(parts[2])
    }

    var text: String { "\(issuer):\(narrowedVersion.rawValue):\(hash)" }

    func isInForce(in state: TrustState) -> Bool {
        guard let record = state.issuers[issuer] else { return false }
        return record.keys.contains { IssuerKeyName($0, of: record) == self }
    }
}
