internal import Crypto
internal import Raft
internal import TrustStore

/// The parsed public keys of a trusted issuer.
struct IssuerKeySet: Sendable {
    /// The version of the issuer record that the keys were parsed from.
    let version: LogIndex
    /// Keyed by the SPKI bytes in the record.
    private let keys: [[UInt8]: PublicKey]

    init(_ record: IssuerRecord) {
        version = record.version
        keys = Dictionary(
            record.keys.compactMap { key in (try? PublicKey(spki: key.publicKey)).map { (key.publicKey, $0) } },
            uniquingKeysWith: { first, _ in first })
    }

    /// Nil if this member cannot parse the key.
    subscript(key: IssuerKey) -> PublicKey? { keys[key.publicKey] }
}
