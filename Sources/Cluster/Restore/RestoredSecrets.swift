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

    /// Holds the encryption key of the backup.
    private let backupCustody: KeyCustody
    private let history: ReplayedHistory
    private let cluster: ClusterRecord
    /// True for `--test-copy`. Such a copy gets its own encryption key, CA and signing keys.
    private let isTestCopy: Bool
    /// The secrets that were replaced, along with the encryption key, by entries that the restore undoes.
    private let compromised: Set<EncryptedSecret>
    /// True if the CA's private key cannot be decrypted, or is compromised.
    private let hasLostAuthority: Bool

    private static let reason: String = "the restore replaced the cluster's secrets"

    init(_ history: ReplayedHistory, cluster: ClusterRecord, backupCustody: KeyCustody, isTestCopy: Bool) throws {
        self.history = history
        self.cluster = cluster
        self.backupCustody = backupCustody
        self.isTestCopy = isTestCopy
        let latestKeyID: [UInt8]? = history.latest.cluster?.dataKeyID
        let undoesRotation: Bool = latestKeyID != cluster.dataKeyID
        if undoesRotation {
            compromised = Set(history.kept.state.encryptedSecrets).subtracting(history.latest.encryptedSecrets)
        } else {
            compromised = []
        }

        let needsNewKey = isTestCopy || latestKeyID != backupCustody.dataKey.id
        custody = needsNewKey ? backupCustody.withNewKey() : backupCustody

        let isAuthorityCompromised =
            undoesRotation && history.latest.cluster?.sealedKey(ofAuthority: cluster.caCertificate) == nil
        let usableKey: SecretBytes? =
            isAuthorityCompromised ? nil : Self.key(ofAuthority: cluster.caCertificate, history, backupCustody)
        hasLostAuthority = usableKey == nil
        if let usableKey, !isTestCopy {
            authority = try Certificate(der: cluster.caCertificate)
            authorityKey = try PrivateKey(pkcs8: usableKey)
        } else {
            let (certificate, key) = try AuthorityRotation.generate(clusterID: cluster.id, at: WallClock.nowSeconds())
            authority = certificate
            authorityKey = key
        }
    }

    /// Adds the changes that install the secrets, and returns the secrets whose replacement the operator must know about.
    func install(in rebuilding: inout Rebuilding) throws -> [EncryptedSecret] {
        let hasNewEncryptionKey = custody !== backupCustody
        guard hasNewEncryptionKey || hasLostAuthority else { return [] }
        if hasNewEncryptionKey { try rebuilding.add(rotation(of: rebuilding.state)) }
        try replaceAuthorityIfNeeded(in: &rebuilding)
        if needsNewServerCertificate(in: rebuilding.state) { try replaceServerCertificate(in: &rebuilding) }
        let before: [EncryptedSecret] = history.kept.state.encryptedSecrets
        for secret in before { try retireIfUnusable(secret, in: &rebuilding) }
        try Self.createMissingKeys(like: history.kept.state, with: custody, in: &rebuilding)
        let remaining = Set(rebuilding.state.encryptedSecrets)
        return before.filter { !remaining.contains($0) && isReportedToOperator($0) }
    }

    /// Replaces a server certificate of the cluster CA that lacks one of these addresses. Returns the hosts that it adds.
    func cover(_ addresses: [String], in rebuilding: inout Rebuilding) throws -> [String] {
        guard !addresses.isEmpty, let current: ClusterRecord = rebuilding.state.cluster,
            !current.isServerCertificateOperators,
            let der: [UInt8] = current.serverCertificate.first
        else { return [] }
        let missing: [String] = Founding.ServerNames(advertise: addresses).hosts(missingFrom: try Certificate(der: der))
        if !missing.isEmpty { try replaceServerCertificate(in: &rebuilding, adding: addresses) }
        return missing
    }

    /// The loss of a token is reported only if it is a join token for ephemeral verifiers, which use it at every start.
    private func isReportedToOperator(_ secret: EncryptedSecret) -> Bool {
        switch secret.kind {
        case .addToken: false
        case .joinToken: history.kept.state.joinTokens[secret.id]?.admission.isEphemeral == true
        case .encryptionKey, .signingKey, .importedKey, .nodeSecret, .clusterAuthority, .serverCertificate: true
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

    /// Returns the change that encrypts every secret with the new key. Random bytes take the place of a lost secret, so
    /// that later rotations can decrypt every record.
    private func rotation(of state: TrustState) throws -> RotateDataKey {
        let rotation: RotateDataKey? = try custody.takingOver(state) { sealed, purpose in
            let secret: SecretBytes? =
                switch purpose {
                case .signingKey(let kid): signingKey(kid)
                case .importedKey(let id): importedKey(id)
                case .serverKey: serverKey
                case .importIDKey: backupCustody.importIDKey(in: history.decryptable, under: backupCustody.dataKey)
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
        switch secret.kind {
        case .signingKey:
            try retireSigningKeyIfUnusable(secret, in: &rebuilding)
        case .importedKey, .nodeSecret:
            let isUnusable = compromised.contains(secret) || importedKey(secret.id) == nil
            let isSharedWithOriginal = isTestCopy && secret.kind == .nodeSecret
            if isUnusable || isSharedWithOriginal { try rebuilding.add(RemoveImportedKey(id: secret.id)) }
        case .encryptionKey, .clusterAuthority, .serverCertificate, .joinToken, .addToken:
            break
        }
    }

    private func retireSigningKeyIfUnusable(_ secret: EncryptedSecret, in rebuilding: inout Rebuilding)
        throws(StartError)
    {
        guard let key = rebuilding.state.signingKeys[secret.id] else { return }
        let isLost = signingKey(key.kid) == nil
        // A symmetric key has no public key, so it cannot verify without its secret.
        let cannotVerify = isLost && key.publicKey == nil
        let mustStopSigning = isLost || isTestCopy
        if compromised.contains(secret) || cannotVerify {
            try rebuilding.add(Revoke(.key(kid: key.kid), reason: Self.reason))
        } else if mustStopSigning, key.state != .retiring {
            // The public key keeps verifying the existing tokens.
            try rebuilding.add(RetireSigningKey(kid: key.kid, retiringSeconds: key.tokenSecondsMax))
        }
    }

    /// Installs the new CA if there is one, and ends the trust in each previous CA whose key is lost or compromised.
    private func replaceAuthorityIfNeeded(in rebuilding: inout Rebuilding) throws {
        let isNewAuthority: Bool = authority.der != cluster.caCertificate
        if let former = cluster.formerAuthority {
            let mustEndOverlap = isNewAuthority || formerAuthorityKey == nil || isCompromised(.clusterAuthority)
            if mustEndOverlap {
                try rebuilding.add(EndAuthorityOverlap(former: former.certificate, shown: serverLeaf, chain: nil))
            }
        }
        if isNewAuthority {
            try rebuilding.add(
                RotateAuthority(
                    certificate: authority.der, sealedKey: try custody.seal(authorityKey.pkcs8(), for: .authorityKey),
                    former: cluster.caCertificate, overlapSeconds: RotateAuthority.overlapSecondsDefault,
                    fingerprint: authority.fingerprint))
        }
        if hasLostAuthority {
            // The join tokens name the lost CA.
            for id in rebuilding.state.joinTokens.keys.sorted() { try rebuilding.add(RemoveJoinToken(id: id)) }
            try rebuilding.add(EndAuthorityOverlap(former: cluster.caCertificate, shown: serverLeaf, chain: nil))
        }
    }

    private func needsNewServerCertificate(in state: TrustState) -> Bool {
        let hasIssuer: Bool =
            cluster.isServerCertificateOperators || state.cluster?.sealedKey(ofAuthority: cluster.shownAuthority) != nil
        return !hasIssuer || serverKey == nil || isCompromised(.serverCertificate)
    }

    private func replaceServerCertificate(in rebuilding: inout Rebuilding, adding addresses: [String] = []) throws {
        let key: PrivateKey = try PrivateKey.generate(.p256)
        var names = Founding.ServerNames(advertise: addresses)
        names.add(Founding.ServerNames(following: try Certificate(der: serverLeaf), in: rebuilding.state))
        let leaf: Certificate = try Founding.makeServerCertificate(
            key.publicKey, named: names,
            authority: authority, authorityKey, now: WallClock.nowSeconds())
        try rebuilding.add(
            SetServerCertificate(
                chain: [leaf.der, authority.der], sealedKey: try custody.seal(key.pkcs8(), for: .serverKey),
                isOperators: false, fingerprint: leaf.fingerprint))
    }

    private func isCompromised(_ kind: EncryptedSecret.Kind) -> Bool { compromised.contains { $0.kind == kind } }

    /// The server certificate of the kept state, in DER.
    private var serverLeaf: [UInt8] { cluster.serverCertificate.first ?? [] }

    // MARK: - Decrypting

    // Each of these returns nil if the secret is lost.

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
            let leaf = try? Certificate(der: serverLeaf),
            (try? PrivateKey(pkcs8: secret))?.publicKey.spki == leaf.subjectPublicKeyInfo
        else { return nil }
        return secret
    }

    private var formerAuthorityKey: SecretBytes? {
        cluster.formerAuthority.flatMap { Self.key(ofAuthority: $0.certificate, history, backupCustody) }
    }

    private static func key(ofAuthority der: [UInt8], _ history: ReplayedHistory, _ custody: KeyCustody) -> SecretBytes?
    {
        guard let sealed = history.decryptable.cluster?.sealedKey(ofAuthority: der) else { return nil }
        return try? custody.open(sealed, for: .authorityKey)
    }
}

extension ClusterRecord {
    /// Returns the encrypted key of the current or the previous CA, or nil for any other certificate.
    fileprivate func sealedKey(ofAuthority der: [UInt8]) -> [UInt8]? {
        if der == caCertificate { return sealedCAKey }
        guard let formerAuthority, der == formerAuthority.certificate else { return nil }
        return formerAuthority.sealedKey
    }
}
