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
    /// Of an entry: it stays on the list, and opens nothing.
    let isRevoked: Bool
    /// The role through which it was issued, while that role exists.
    private(set) var roleName: String?
    private var lastUse: LastUse?

    init(_ record: TrustedCertificateRecord, in view: TokenView) {
        owner = .entry(record)
        fingerprint = record.fingerprint
        isRevoked = view.isRevoked(record)
        roleName = record.roleID.flatMap { view.state.roles[$0]?.name }
        lastUse = UseTracking(view.state)?.lastUse(of: record)
    }

    init(_ member: MemberRecord) {
        owner = .member(member)
        fingerprint = Hex.encode(SHA256.hash(member.certificate))
        isRevoked = false
    }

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

    static let schema: Schema = .component(
        "Certificate", "A trusted client certificate, or the certificate of a member.",
        [
            .required("fingerprint", .string), .required("name", .string),
            .required("type", .values(["client", "metrics", "server"])),
            .required("certificate", .string, "The certificate in PEM."),
            .required("restricted", .boolean), .required("projects", .strings), .required("description", .string),
            .optional("role", .string, "The role through which the certificate was issued, while that role exists."),
            .optional("renewable", .boolean, "Whether the holder can renew it. Absent for the certificate of a member."),
            .optional("renews_for_seconds", .nullable(.integer), "The lifetime of each renewed certificate."),
            .optional("former_fingerprints", .strings, "Certificates that the holder has replaced or renewed, as far as the cluster remembers them."),
            .optional("first_fingerprint", .string, "The fingerprint before the first renewal. Renewals do not change it."),
            .optional(
                "previous", .nullable(.object([.required("fingerprint", .string), .required("trusted_until", .time)])),
                "The certificate that the last renewal replaced."),
            .optional("revoked", .boolean, "Absent for the certificate of a member."),
        ] + LastUseFields.properties)

    var json: JSON {
        var object: JSONObject = ["fingerprint": .string(fingerprint), "name": .string(name), "type": .string(type)]
        switch owner {
        case .entry(let record):
            object["certificate"] = .string(PEM.encode(label: "CERTIFICATE", record.certificate))
            object["restricted"] = .bool(record.isRestricted)
            object["projects"] = .strings(record.projects)
            object["description"] = .string(record.summary)
            object["revoked"] = .bool(isRevoked)
            LastUseFields.add(lastUse, to: &object)
            object["renewable"] = .bool(record.isRenewable)
            object["renews_for_seconds"] = record.renewsForSeconds.map(JSON.integer) ?? .null
            object["first_fingerprint"] = .string(record.firstFingerprint)
            object["former_fingerprints"] = .strings((record.renewal?.former ?? []) + (record.history?.fingerprints ?? []))
            object["previous"] = record.history.map(Self.previous) ?? .null
            object["role"] = roleName.map(JSON.string)
        case .member(let member):
            object["certificate"] = .string(PEM.encode(label: "CERTIFICATE", member.certificate))
            object["restricted"] = false
            object["projects"] = .array([])
            object["description"] = ""
        }
        return .object(object)
    }

    private static func previous(_ history: RenewalHistory) -> JSON {
        ["fingerprint": .string(history.previousFingerprint), "trusted_until": .string(RFC3339.text(history.previousTrustedUntil))]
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

    /// A restricted certificate sees every entry, as in Incus.
    var visibleRoles: VisibleRoles {
        exchange.caller.isRestricted ? .all : RoleAccess(exchange: exchange).visibleRoles(.certificates, unless: .read)
    }

    /// The entries and member certificates that pass the filter, sorted by fingerprint. The sequence is lazy.
    func certificates(_ filter: CertificateFilter, after last: String?) -> AnySequence<CertificateDescription> {
        let view = exchange.view.tokens, start = last ?? "", visible = visibleRoles
        let entries = filter.candidates(in: view.state, from: start).lazy.map { CertificateDescription($0, in: view) }
        let members = view.state.members.values.map(CertificateDescription.init).sorted { $0.fingerprint < $1.fingerprint }
        let all = MergedSequence([AnySequence(entries), AnySequence(members)]) { $0.fingerprint < $1.fingerprint }
        return AnySequence(all.lazy.filter { $0.fingerprint > start && visible.includes($0.roleID) && filter.admits($0) })
    }

    /// The one certificate whose fingerprint begins with what the path names. Nothing in it is a wildcard.
    func certificateOfPath() async throws(Problem) -> CertificateDescription {
        let text = exchange.parameter("fingerprint")
        guard let prefix = FingerprintText.digits(text) else { throw .notFound("Certificate", FingerprintText.hint(for: text)) }
        if let record = exchange.state.certificateEntry(everNamed: prefix) { return CertificateDescription(record, in: exchange.view.tokens) }
        // The fingerprints of up to 1,024 members are computed for this.
        let view = exchange.view.tokens
        return try await exchange.offLoop { try Self.certificate(beginningWith: prefix, in: view) }
    }

    private static func certificate(beginningWith prefix: String, in view: TokenView) throws(Problem) -> CertificateDescription {
        let found = view.state.certificatesByFingerprint(from: prefix).prefix(2).filter { $0.fingerprint.hasPrefix(prefix) }.map { CertificateDescription($0, in: view) }
            + view.state.members.values.map(CertificateDescription.init).filter { $0.fingerprint.hasPrefix(prefix) }
        guard let first = found.first else { throw .notFound("Certificate", FingerprintText.hint(for: prefix)) }
        guard found.count == 1 else { throw .badRequest("More than one certificate matches") }
        return first
    }
}
