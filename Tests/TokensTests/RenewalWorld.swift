import Crypto
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// A cluster with a real CA, which issues and renews certificates with the code that a member uses.
struct RenewalWorld {
    struct Authority {
        let certificate: Certificate
        let key: PrivateKey

        init() throws {
            key = try PrivateKey.generate(.p256)
            certificate = try Certificate.issue(
                CertificateTemplate(commonName: "CA", notBeforeAt: 0, notAfterAt: 4_000_000_000, isAuthority: true),
                publicKey: key.publicKey, issuer: nil, key: key)
        }
    }

    static let lifetime: Int64 = 30 * 86_400
    static let roleLimits = RoleLimits(
        allow: [.certificates], subjects: ["*"], scopes: [], audiences: [], projects: ["p"], secondsMax: lifetime)

    var history: TrustHistory
    private(set) var authority: Authority
    private(set) var formerAuthority: Authority?
    /// The rules do not depend on the key, so all clients share one.
    let publicKey: PublicKey

    init() throws {
        let authority = try Authority()
        self.authority = authority
        publicKey = try PrivateKey.generate(.p256).publicKey
        history = TrustHistory(
            now: World.now, signing: try TestKeys.make(.es256),
            authority: authority.certificate.der)
        history.apply(PutRole(name: "plant", newID: "r1", limits: Self.roleLimits))
    }

    /// - Returns: Nil if the log refused the certificate.
    mutating func issue(_ name: String, throughRole: Bool = false) throws -> Certificate? {
        var actor = TrustStore.Actor(id: "a", method: "unix", address: nil)
        if throughRole {
            guard let role = history.state.role(named: "plant") else { return nil }
            actor.role = ActingRole(role)
        }
        let certificate = try Certificate.issue(
            CertificateTemplate(
                commonName: name, notBeforeAt: history.now - 300, notAfterAt: history.now + Self.lifetime,
                usages: [.clientAuth]), publicKey: publicKey, issuer: authority.certificate, key: authority.key)
        var change = IssueCertificate(
            entry: NewCertificate(
                fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: name,
                isRestricted: true, projects: ["p"]), serial: certificate.serial, expiresAt: certificate.notAfterAt)
        change.renewsForSeconds = Self.lifetime
        guard case .done = history.apply(change, by: actor) else { return nil }
        return certificate
    }

    func permit(_ certificate: Certificate, isForced: Bool = false) throws(CertificateRenewalRules.Obstacle)
        -> RenewalPermit
    {
        try RenewalPermit(for: certificate, isForced: isForced, in: history.view, at: history.now)
    }

    /// - Returns: Nil if the renewal was rejected.
    mutating func renew(_ certificate: Certificate, isForced: Bool = false) throws -> Certificate? {
        guard let permit = try? permit(certificate, isForced: isForced), permit.cause != .superseded else { return nil }
        let next: Certificate = try sign(permit)
        guard case .done = history.apply(permit.change(to: next)) else { return nil }
        return next
    }

    func sign(_ permit: RenewalPermit) throws -> Certificate {
        try permit.certificate(
            for: publicKey, authority: authority.certificate, key: authority.key, random: SecureRandom.bytes(16),
            at: history.now)
    }

    func entry(of certificate: Certificate) -> TrustedCertificateRecord? {
        try? CertificateVerifier.entry(of: certificate, in: history.view, now: history.now)
    }

    /// Begins a rotation, or ends the one that is in progress.
    mutating func rotate() throws {
        if let formerAuthority {
            history.apply(EndAuthorityOverlap(former: formerAuthority.certificate.der, shown: [9], chain: nil))
            self.formerAuthority = nil
            return
        }
        let next = try Authority()
        history.apply(
            RotateAuthority(
                certificate: next.certificate.der, sealedKey: [8], former: authority.certificate.der,
                overlapSeconds: 60, fingerprint: next.certificate.fingerprint))
        formerAuthority = authority
        authority = next
    }

    mutating func restore(_ backup: RenewalWorld) {
        history.now += 1
        history.restore(backup.history)
        authority = backup.authority
        formerAuthority = backup.formerAuthority
        let member = NewMember(
            id: MemberID(high: 1, low: 1), name: "m1", addresses: ["10.0.0.1:8443"], publicKey: [1], certificate: [2])
        history.apply(RebuildCluster(origin: .backup, member: member))
    }

    mutating func allowRenewal(afterExpiry seconds: Int64) {
        history.apply(ChangeSettings(SettingsChange([.renewAfterExpirySeconds: .integer(seconds)])))
    }
}
