internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// The public keys in a request, each of which stands for a private key that has leaked.
struct LeakedKeys {
    struct ClusterKey {
        let key: [UInt8]?
        let owner: String
        let remedy: Remedy

        init(of certificate: [UInt8], owner: String, remedy: Remedy) {
            key = try? Certificate(der: certificate).subjectPublicKeyInfo
            self.owner = owner
            self.remedy = remedy
        }
    }

    /// Every DER sequence begins with this byte, and so does a public key inside a certificate.
    private static let sequenceTag: UInt8 = 0x30

    private let keys: Set<[UInt8]>
    /// The certificates in the same request, in PEM.
    private let certificates: [String]

    init(among candidates: [String]) {
        let blocks: [PEM.Block] = candidates.filter { $0.utf8.starts(with: "-----BEGIN PUBLIC KEY".utf8) }
            .flatMap { (try? PEM.decode($0)) ?? [] }
        keys = Set(blocks.compactMap { try? PublicKey(spki: $0.bytes) }.map(\.spki))
        certificates = keys.isEmpty ? [] : candidates.filter { $0.utf8.starts(with: "-----BEGIN CERTIFICATE".utf8) }
    }

    /// The trust store entries that accept a certificate with one of the keys. This reads every entry.
    func entries(in state: TrustState) -> [TrustedCertificateRecord] {
        guard !keys.isEmpty else { return [] }
        let lengths = Set<Int>(keys.map(\.count))
        return state.certificates.values.filter { !leakedKeys(of: $0, lengths: lengths).isEmpty }
            .sorted { $0.fingerprint < $1.fingerprint }
    }

    func signingKeys(in state: TrustState) -> [SigningKeyRecord] {
        guard !keys.isEmpty else { return [] }
        return state.signingKeys.values.filter { $0.publicKey.map(keys.contains) ?? false }.sorted { $0.kid < $1.kid }
    }

    func authorities(in state: TrustState) -> [AuthorityRecord] {
        guard !keys.isEmpty else { return [] }
        return state.authorities.values.filter { Self.key(of: $0).map(keys.contains) ?? false }.sorted {
            $0.name < $1.name
        }
    }

    private static func key(of authority: AuthorityRecord) -> [UInt8]? {
        try? Certificate(der: authority.certificate).subjectPublicKeyInfo
    }

    /// The leaked keys that the cluster itself uses, and how to replace each.
    func clusterKeys(in state: TrustState) -> [ClusterKey] {
        guard !keys.isEmpty, let cluster: ClusterRecord = state.cluster else { return [] }
        let serverRemedy: Remedy =
            cluster.isServerCertificateOperators ? .uploadServerCertificate : .resetServerCertificate
        var all: [ClusterKey] = [
            ClusterKey(of: cluster.caCertificate, owner: "the cluster's CA", remedy: .rotateSecrets),
            ClusterKey(
                of: cluster.serverCertificate.first ?? [], owner: "the server certificate", remedy: serverRemedy),
        ]
        all += state.members.values.sorted { $0.name < $1.name }.map {
            ClusterKey(of: $0.certificate, owner: "a member", remedy: .removeKeyHolder($0.name))
        }
        return all.filter { $0.key.map(keys.contains) ?? false }
    }

    func unmatchedCount(in state: TrustState) -> Int {
        let lengths = Set<Int>(keys.map(\.count))
        var unmatched: Set<[UInt8]> = keys
        unmatched.subtract(entries(in: state).flatMap { leakedKeys(of: $0, lengths: lengths) })
        unmatched.subtract(state.signingKeys.values.compactMap(\.publicKey))
        unmatched.subtract(authorities(in: state).compactMap(Self.key))
        unmatched.subtract(clusterKeys(in: state).compactMap(\.key))
        unmatched.subtract(certificates.compactMap { try? Certificate(pem: $0).subjectPublicKeyInfo })
        return unmatched.count
    }

    /// Parsing is slow, so only a certificate that contains the bytes of a key is parsed.
    private func leakedKeys(of entry: TrustedCertificateRecord, lengths: Set<Int>) -> [[UInt8]] {
        let accepted: [[UInt8]] = [entry.certificate, entry.previous?.certificate].compactMap(\.self)
        return accepted.filter { containsKey($0, lengths: lengths) }
            .compactMap { try? Certificate(der: $0).subjectPublicKeyInfo }
            .filter(keys.contains)
    }

    private func containsKey(_ der: [UInt8], lengths: Set<Int>) -> Bool {
        der.indices.contains { start in
            der[start] == Self.sequenceTag && lengths.contains { keys.contains(Array(der[start...].prefix($0))) }
        }
    }
}
