import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// A certificate as Incus shows it (docs/guides/compatible-apis.md): an entry of the trust store, or that of a member.
struct CertificateDescription: Sendable {
    enum Owner: Sendable {
        case entry(TrustedCertificateRecord)
        /// Members are trusted as members; their certificates are shown, and changed elsewhere.
        case member(MemberRecord)
    }

    let owner: Owner
    let fingerprint: String
    /// Nil for the certificate of a member.
    private var status: CertificateStatus?
    private var statusDetail: String?
    /// The role through which it was issued, while that role exists.
    private(set) var roleName: String?
    private var lastUse: LastUse?
    private var renewalSeconds: Int64?
    private var isIssuedByCluster: Bool?

    init(_ record: TrustedCertificateRecord, in view: TokenView, at now: Int64) {
        owner = .entry(record)
        fingerprint = record.fingerprint
        let standing: CredentialStanding = view.standing(of: record, at: now)
        status = CertificateStatus(standing)
        if standing.obstacle != nil { statusDetail = AuthorityWords(in: view, at: now).cause(ofRejecting: record) }
        roleName = record.roleID.flatMap { view.state.roles[$0]?.name }
        lastUse = view.useTracking?.lastUse(of: record)
        renewalSeconds = CertificateRenewalRules.lifetime(of: record, in: view.state)
        isIssuedByCluster = view.state.issuedCertificates[record.fingerprint] != nil
    }

    init(_ member: MemberRecord) {
        owner = .member(member)
        fingerprint = Hex.encode(SHA256.hash(member.certificate))
    }

    var isRevoked: Bool { status == .revoked }

    var roleID: String? {
        if case .entry(let record) = owner { record.roleID } else { nil }
    }

    var url: String { "/1.0/certificates/\(fingerprint)" }

    var name: String {
        switch owner {
        case .entry(let record): record.name
        case .member(let member): member.name
        }
    }

    var type: String {
        switch owner {
        case .entry(let record): record.type.rawValue
        case .member: "server"
        }
    }

    var json: JSON { body.json }

    /// This parses the certificate, which would be too slow for a list of 100,000 entries.
    var detailedJSON: JSON {
        var detailed: Body<CertificateFields> = body
        guard let certificate = try? Certificate(pem: detailed.certificate) else { return detailed.json }
        detailed.details = Body(describing: certificate)
        detailed.expiresAt = certificate.notAfterAt
        detailed.issuedByCluster = isIssuedByCluster
        return detailed.json
    }

    private var body: Body<CertificateFields> {
        var body = Body<CertificateFields> { ($0.fingerprint, $0.name, $0.type) = (fingerprint, name, type) }
        switch owner {
        case .entry(let record):
            body.certificate = PEM.encode(label: "CERTIFICATE", record.certificate)
            (body.restricted, body.projects, body.description) = (record.isRestricted, record.projects, record.summary)
            body.revoked = isRevoked
            body.use = Body(lastUse)
            body.renewable = record.isRenewable
            body.renewsForSeconds = renewalSeconds
            body.firstFingerprint = record.firstFingerprint
            body.formerFingerprints = (record.renewal?.former ?? []) + (record.history?.fingerprints ?? [])
            body.previous = record.history.map { history in Body { ($0.fingerprint, $0.trustedUntil) = (history.previousFingerprint, history.previousTrustedUntil) } }
            body.role = roleName
            body.roleID = record.roleID
            body.status = status?.rawValue
            body.statusDetail = statusDetail
        case .member(let member):
            body.certificate = PEM.encode(label: "CERTIFICATE", member.certificate)
            (body.restricted, body.projects, body.description) = (false, [], "")
        }
        return body
    }

    /// The version of the entry, which is the same on every member and changes with every change of it: with it in the
    /// command, comparing and changing are one entry of the log.
    var entityTag: String {
        switch owner {
        case .entry(let record): "\"\(record.version.rawValue)\""
        case .member: EntityTag.of(json)
        }
    }
}

/// Finds the certificates that a request lists or names.
struct CertificateLookup {
    let exchange: Exchange

    private var now: Int64 { exchange.member.time.roughSeconds }

    /// Whether the caller may see a certificate. Of the trust store, a restricted one sees only its own entry.
    var visibility: @Sendable (CertificateDescription) -> Bool {
        guard case .certificate(let own, _) = exchange.caller, own.isRestricted else {
            let roles: VisibleRoles = RoleAccess(exchange: exchange).visibleRoles(.certificates, unless: .read)
            return { roles.includes($0.roleID) }
        }
        let seesAll: Bool = !exchange.state.supports(.namedAccess)
        let ownFingerprint: String = own.successor ?? own.fingerprint
        return { certificate in
            guard case .entry = certificate.owner else { return true }
            return seesAll || certificate.fingerprint == ownFingerprint
        }
    }

    /// The entries and member certificates that pass the filter, sorted by fingerprint. The sequence is lazy.
    func candidates(_ filter: CertificateFilter, after last: String?) -> AnySequence<CertificateDescription> {
        let view = exchange.view.tokens, start = last ?? ""
        let entries = filter.candidates(in: view.state, from: start).lazy.map { CertificateDescription($0, in: view, at: now) }
        let members = view.state.members.values.map(CertificateDescription.init).sorted { $0.fingerprint < $1.fingerprint }
        let all = MergedSequence([AnySequence(entries), AnySequence(members)]) { $0.fingerprint < $1.fingerprint }
        return AnySequence(all.lazy.filter { $0.fingerprint > start })
    }

    /// The one certificate whose fingerprint begins with what the path names. Nothing in it is a wildcard.
    func certificateOfPath() async throws(Problem) -> CertificateDescription {
        let text = exchange.parameter("fingerprint")
        guard let prefix = FingerprintText.digits(text) else { throw .notFound("Certificate", FingerprintText.hint(for: text)) }
        if let record = exchange.state.certificateEntry(everNamed: prefix) { return CertificateDescription(record, in: exchange.view.tokens, at: now) }
        // The fingerprints of up to 1,024 members are computed for this.
        let view = exchange.view.tokens
        return try await exchange.offLoop { try Self.certificate(beginningWith: prefix, in: view, at: now) }
    }

    private static func certificate(beginningWith prefix: String, in view: TokenView, at now: Int64) throws(Problem) -> CertificateDescription {
        let found = view.state.certificatesByFingerprint(from: prefix).prefix(2).filter { $0.fingerprint.hasPrefix(prefix) }.map { CertificateDescription($0, in: view, at: now) }
            + view.state.members.values.map(CertificateDescription.init).filter { $0.fingerprint.hasPrefix(prefix) }
        guard let first = found.first else { throw .notFound("Certificate", FingerprintText.hint(for: prefix)) }
        guard found.count == 1 else { throw .badRequest("More than one certificate matches") }
        return first
    }
}

extension TrustState {
    /// The name of the trusted CA or of the trust store entry with this fingerprint.
    func name(ofCertificate fingerprint: String) -> String? {
        authorities[fingerprint]?.name ?? certificateEntry(everNamed: fingerprint)?.name
    }
}
