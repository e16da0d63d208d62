import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// Gives a restored cluster secrets that it can decrypt, and that its predecessor has not replaced.
///
/// The log does not contain a later encryption key in any form that a backup can decrypt. A secret from before that key is
/// taken from an earlier state. A later secret is lost, and is replaced.
struct RestoredSecrets {
    /// Holds the encryption key of the restored cluster.
    let custody: KeyCustody
    /// The CA of the restored cluster.
    let authority: Certificate
    let authorityKey: PrivateKey

    private let backupCustody: KeyCustody
    private let history: ReplayedHistory
    private let cluster: ClusterRecord
    private let isTestCopy: Bool
    /// The secrets that were replaced, along with the encryption key, by entries that the restore undoes.
    private let compromised: Set<EncryptedSecret>
    private let hasLostAuthority: Bool

    private static let reason: String = "the restore replaced the cluster's secrets"

    init(_ history: ReplayedHistory, cluster: ClusterRecord, backupCustody: KeyCustody, isTestCopy: Bool) throws {
        self.history = history
        self.cluster = cluster
        self.backupCustody = backupCustody
        self.isTestCopy = isTestCopy
        let latestKeyID: [UInt8]? = history.latest.cluster?.dataKeyID
        let undoesRotation: Bool = latestKeyID != cluster.dataKeyID
        compromised =
            undoesRotation ? Set(history.kept.state.encryptedSecrets).subtracting(history.latest.encryptedSecrets) : []
        custody = isTestCopy || latestKeyID != backupCustody.dataKey.id ? backupCustody.withNewKey() : backupCustody
        let known: SecretBytes? =
            undoesRotation && history.latest.cluster?.sealedKey(ofAuthority: cluster.caCertificate) == nil
            ? nil : Self.key(ofAuthority: cluster.caCertificate, history, backupCustody)
        hasLostAuthority = known == nil
        if let known, !isTestCopy {
            authority = try Certificate(der: cluster.caCertificate)
            authorityKey = try PrivateKey(pkcs8: known)
        } else {
            (authority, authorityKey) = try AuthorityRotation.generate(
                clusterID: cluster.id, at: WallClock.nowSeconds())
        }
    }

    /// Adds the changes that install the secrets, and returns the secrets whose replacement the operator must know about.
    func install(in rebuilding: inout Rebuilding) throws -> [EncryptedSecret] {
        guard custody !== backupCustody || hasLostAuthority else { return [] }
        if custody !== backupCustody { try rebuilding.add(rotation(of: rebuilding.state)) }
        try replaceCertificates(in: &rebuilding)
        let before: [EncryptedSecret] = history.kept.state.encryptedSecrets
        for secret in before { try retireIfUnusable(secret, in: &rebuilding) }
        try Self.createMissingKeys(like: history.kept.state, with: custody, in: &rebuilding)
        let remaining = Set(rebuilding.state.encryptedSecrets)
        return before.filter {
            !remaining.contains($0) && $0.kind != .addToken
                && ($0.kind != .joinToken || history.kept.state.joinTokens[$0.id]?.admission.isEphemeral == true)
        }
    }

    /// Generates an active key for each algorithm with which `model` signs, and which has none in the rebuilt state.
    static func createMissingKeys(like model: TrustState, with custody: KeyCustody, in rebuilding: inout Rebuilding)
        throws
    {
        for algorithm in SigningKeyAlgorithm.allCases {
            func signs(_ state: TrustState) -> Bool {
                state.signingKeys.values.contains { $0.algorithm == algorithm && $0.state == .active }
            }
            guard signs(model), !signs(rebuilding.state) else { continue }
            let key: JWSSigningKey = try JWSSigningKey.generate(algorithm)
            try rebuilding.add(
                NewSigningKey(
                    kid: key.keyID, algorithm: algorithm, publicKey: key.verificationKey.publicKey?.spki,
                    sealedPrivateKey: try custody.seal(key.secret(), for: .signingKey(kid: key.keyID)), start: .active))
        }
    }

    // MARK: - Replacing

    /// Random bytes take the place of a lost secret, so that later rotations can decrypt every record.
    private func rotation(of state: TrustState) throws -> RotateDataKey {
        let rotation: RotateDataKey? = try custody.takingOver(state) { sealed, purpose in
            let secret: SecretBytes? =
                switch purpose {
                case .signingKey(let kid): signingKey(kid)
                case .importedKey(let id): importedKey(id)
                case .serverKey: serverKey
                case .authorityKey where sealed == cluster.sealedCAKey:
                    Self.key(ofAuthority: cluster.caCertificate, history, backupCustody)
                case .authorityKey: formerAuthorityKey
                case .joinToken, .addToken: nil
                }
            return secret ?? SecretBytes(count: AESGCM.keyByteCount)
        }
        guard let rotation else { throw StartError.internalFailure("the restored state has no server certificate") }
        return rotation
    }

    private func retireIfUnusable(_ secret: EncryptedSecret, in rebuilding: inout Rebuilding) throws(StartError) {
        if secret.kind == .signingKey, let key = rebuilding.state.signingKeys[secret.id] {
            let isLost: Bool = signingKey(key.kid) == nil
            if compromised.contains(secret) || isLost && key.publicKey == nil {
                try rebuilding.add(Revoke(.key(kid: key.kid), reason: Self.reason))
            } else if isLost || isTestCopy, key.state != .retiring {
                // The public key keeps verifying the existing tokens.
                try rebuilding.add(RetireSigningKey(kid: key.kid, retiringSeconds: key.tokenSecondsMax))
            }
        } else if secret.kind == .importedKey || secret.kind == .nodeSecret,
            compromised.contains(secret) || importedKey(secret.id) == nil || isTestCopy && secret.kind == .nodeSecret
        {
            try rebuilding.add(RemoveImportedKey(id: secret.id))
        }
    }

    private func replaceCertificates(in rebuilding: inout Rebuilding) throws {
        let isNewAuthority: Bool = authority.der != cluster.caCertificate
        let shown: [UInt8] = cluster.serverCertificate.first ?? []
        if let former = cluster.formerAuthority,
            isNewAuthority || formerAuthorityKey == nil || compromised.contains(where: { $0.kind == .clusterAuthority })
        {
            try rebuilding.add(EndAuthorityOverlap(former: former.certificate, shown: shown, chain: nil))
        }
        if isNewAuthority {
            try rebuilding.add(
                RotateAuthority(
                    certificate: authority.der, sealedKey: try custody.seal(authorityKey.pkcs8(), for: .authorityKey),
                    former: cluster.caCertificate, overlapSeconds: RotateAuthority.overlapSecondsDefault,
                    fingerprint: authority.fingerprint))
        }
        if hasLostAuthority {
            // They name the lost CA.
            for id in rebuilding.state.joinTokens.keys.sorted() { try rebuilding.add(RemoveJoinToken(id: id)) }
            try rebuilding.add(EndAuthorityOverlap(former: cluster.caCertificate, shown: shown, chain: nil))
        }
        let hasIssuer: Bool =
            cluster.isServerCertificateOperators
            || rebuilding.state.cluster?.sealedKey(ofAuthority: cluster.shownAuthority) != nil
        guard !hasIssuer || serverKey == nil || compromised.contains(where: { $0.kind == .serverCertificate }) else {
            return
        }
        let key: PrivateKey = try PrivateKey.generate(.p256)
        let leaf: Certificate = try Founding.makeServerCertificate(
            key.publicKey, named: Founding.ServerNames(following: Certificate(der: shown), in: rebuilding.state),
            authority: authority, authorityKey, now: WallClock.nowSeconds())
        try rebuilding.add(
            SetServerCertificate(
                chain: [leaf.der, authority.der], sealedKey: try custody.seal(key.pkcs8(), for: .serverKey),
                isOperators: false, fingerprint: leaf.fingerprint))
    }

    // MARK: - Decrypting

    /// Users choose the IDs of the keys that they import, so an earlier record with the ID may have another key.
    private func signingKey(_ kid: String) -> SecretBytes? {
        guard let earlier = history.decryptable.signingKeys[kid], let current = history.kept.state.signingKeys[kid],
            earlier.createdAt == current.createdAt, earlier.publicKey == current.publicKey
        else { return nil }
        return backupCustody.open(earlier)
    }

    private func importedKey(_ id: String) -> SecretBytes? {
        history.decryptable.importedKeys[id].flatMap { backupCustody.open($0) }
    }

    private var serverKey: SecretBytes? {
        guard let sealed = history.decryptable.cluster?.sealedServerKey,
            let secret = try? backupCustody.open(sealed, for: .serverKey),
            let leaf = try? Certificate(der: cluster.serverCertificate.first ?? []),
            (try? PrivateKey(pkcs8: secret))?.publicKey.spki == leaf.subjectPublicKeyInfo
        else { return nil }
        return secret
    }

    private var formerAuthorityKey: SecretBytes? {
        cluster.formerAuthority.flatMap { Self.key(ofAuthority: $0.certificate, history, backupCustody) }
    }

    private static func key(ofAuthority der: [UInt8], _ history: ReplayedHistory, _ custody: KeyCustody) -> SecretBytes?
    {
        history.decryptable.cluster?.sealedKey(ofAuthority: der).flatMap { try? custody.open($0, for: .authorityKey) }
    }
}

extension ClusterRecord {
    fileprivate func sealedKey(ofAuthority der: [UInt8]) -> [UInt8]? {
        der == caCertificate ? sealedCAKey : der == formerAuthority?.certificate ? formerAuthority?.sealedKey : nil
    }
}
