internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import Raft
internal import TrustStore

/// The public keys of a trusted issuer, ready for use.
struct IssuerKeySet: Sendable {
    /// Of the record that they were made from.
    let version: LogIndex
    /// By the bytes that the record has.
    private let keys: [[UInt8]: PublicKey]

    init(_ record: IssuerRecord) {
        version = record.version
        keys = Dictionary(
            record.keys.compactMap { key in (try? PublicKey(spki: key.publicKey)).map { (key.publicKey, $0) } },
            uniquingKeysWith: { first, _ in first })
    }

    subscript(key: IssuerKey) -> PublicKey? { keys[key.publicKey] }
}

/// A key of an issuer, as tokens name it that were made from what it signed: good until the issuer withdraws the key, or is removed, or
/// gives less than it did.
struct IssuerKeyName: Sendable, Equatable {
    let issuer: String
    private let narrowedVersion: LogIndex
    private let hash: String

    init(_ key: IssuerKey, of issuer: IssuerRecord) {
        self.issuer = issuer.name
        narrowedVersion = issuer.narrowedVersion
        hash = Base64URL.encode(SHA256.hash(key.publicKey))
    }

    /// Nil for the name of a key of another kind.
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

extension TokenView {
    /// The one key that must have signed. Several without a name are nobody's: who has more than one names them (OpenID Connect Core
    /// 1.0 §10.1).
    func issuerKey(
        of record: IssuerRecord, named keyID: String?, for algorithm: JWSAlgorithm
    ) throws(RejectionReason) -> (IssuerKeyName, JWSVerificationKey) {
        guard let stored = algorithm.signingKeyAlgorithm else { throw .unsupportedAlgorithm }
        let found = record.keys(named: keyID, for: stored)
        guard found.count == 1, let set = keys.issuerKeys(of: record), let key = set[found[0]] else {
            let isForAnother =
                keyID.map { keyID in record.keys.contains { $0.keyID?.hasSameBytes(as: keyID) ?? false } } ?? false
            throw found.isEmpty && isForAnother ? .algorithmMismatch : .unknownKey
        }
        guard let verification = try? JWSVerificationKey(key, algorithm: algorithm) else { throw .algorithmMismatch }
        return (IssuerKeyName(found[0], of: record), verification)
    }

    /// Claims with scopes only where they are the cluster's.
    func claims(_ payload: [UInt8]) throws(JWTClaimsError) -> JWTClaims {
        try JWTClaims(parsing: payload) { issuer in state.issuers.isEmpty || issuer.flatMap(state.issuer(of:)) == nil }
    }
}

extension TokenVerifier {
    /// The trusted issuer whose token was refused with `unknown_key`: it may have keys that are not known here yet.
    package static func issuerOfUnknownKey(_ token: Span<UInt8>, in view: TokenView) -> String? {
        guard !view.state.issuers.isEmpty, let jws = try? JWSCompact(parsing: token),
            let algorithm = jws.header.algorithm,
            case .issuer(let record, _)? = try? AskedSigner(jws, algorithm, in: view)
        else { return nil }
        return record.name
    }
}
