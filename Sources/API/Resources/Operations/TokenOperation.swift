import Cluster
import Crypto
import JOSE
import Notation
import TrustStore

/// A join token or a certificate add token in the form of an Incus operation. The client makes the token's text of it.
struct TokenOperation {
    enum Kind { case join, add }

    let kind: Kind
    let id: String
    let createdAt: Int64
    /// Clients tell the two kinds apart by `serverName` and `request`. A join token's five members must all be there, or the
    /// client of LXD fails; of an add token `expiresAt` is absent when it does not expire.
    private let metadata: JSONObject
    private let location: String

    init(_ grant: JoinTokenGrant, location: String) {
        let token = grant.token
        kind = .join
        id = grant.id
        createdAt = grant.createdAt
        metadata = Self.join(
            token.serverName, grant.admission, secret: token.secret, fingerprint: token.fingerprint, addresses: token.addresses, expiresAt: token.expiresAt)
        self.location = location
    }

    /// - Parameter secret: nil where it cannot be had any more.
    init(_ record: JoinTokenRecord, secret: String?, addresses: [String], in state: TrustState, location: String) {
        kind = .join
        id = record.id
        createdAt = record.createdAt
        let anchor = state.joinTokenFingerprint
        metadata = Self.join(record.memberName, record.admission, secret: secret ?? "", fingerprint: anchor, addresses: addresses, expiresAt: record.expiresAt)
        self.location = location
    }

    init(_ grant: AddTokenGrant, addresses: [String], in state: TrustState, location: String) {
        kind = .add
        id = grant.record.id
        createdAt = grant.createdAt
        let token = grant.record
        metadata = Self.add(
            token.name, secret: grant.secret, isRestricted: token.isRestricted, projects: token.projects, expiresAt: token.expiresAt,
            addresses: addresses, in: state)
        self.location = location
    }

    init(_ record: AddTokenRecord, secret: String?, addresses: [String], in state: TrustState, location: String) {
        kind = .add
        id = record.id
        createdAt = record.createdAt
        metadata = Self.add(
            record.name, secret: secret ?? "", isRestricted: record.isRestricted, projects: record.projects, expiresAt: record.expiresAt,
            addresses: addresses, in: state)
        self.location = location
    }

    private static func join(
        _ name: String, _ admission: Admission, secret: String, fingerprint: String, addresses: [String], expiresAt: Int64
    ) -> JSONObject {
        var metadata: JSONObject = [
            "serverName": .string(name), "secret": .string(secret), "fingerprint": .string(fingerprint),
            "addresses": .strings(addresses), "expiresAt": .string(RFC3339.text(expiresAt)),
        ]
        if admission.isForVerifiers { metadata["verifier"] = true }
        metadata["replicas"] = admission.replicas.map(JSON.integer)
        return metadata
    }

    /// The fingerprint is that of the certificate which every member shows to clients, since that is what they pin.
    private static func add(
        _ name: String, secret: String, isRestricted: Bool, projects: [String], expiresAt: Int64?, addresses: [String],
        in state: TrustState
    ) -> JSONObject {
        let shown = state.cluster?.serverCertificate.first.map { Hex.encode(SHA256.hash($0)) } ?? ""
        var metadata: JSONObject = [
            "secret": .string(secret), "fingerprint": .string(shown), "addresses": .strings(addresses),
            "request": [
                "name": .string(name), "type": "client", "restricted": .bool(isRestricted), "projects": .strings(projects), "token": true,
            ],
        ]
        // An operator's certificate may be renewed before the token is used. Clients of Incus ignore this field.
        if let cluster = state.cluster, cluster.isServerCertificateOperators {
            metadata["authority"] = .string(Hex.encode(SHA256.hash(cluster.shownAuthority)))
        }
        if let expiresAt { metadata["expiresAt"] = .string(RFC3339.text(expiresAt)) }
        return metadata
    }

    var url: String { "/1.0/operations/\(id)" }

    private var resources: JSON {
        switch kind {
        case .join: ["cluster": .array([])]
        case .add: .object([:])
        }
    }

    private static let requestSchema: Schema = .component(
        "EnrollmentRequest", "The trust store entry that an enrollment token creates.",
        [
            .required("name", .string), .required("type", .string), .required("restricted", .boolean), .required("projects", .strings),
            .required("token", .boolean),
        ])

    private static let metadataSchema: Schema = .component(
        "OperationMetadata", "The content of a join token or an enrollment token.",
        [
            .required("secret", .string), .required("fingerprint", .string), .required("addresses", .strings), .optional("expiresAt", .time),
            .optional("serverName", .string, "The name of the new member. Present only for a join token."),
            .optional("verifier", .boolean), .optional("replicas", .integer),
            .optional("request", requestSchema, "Present only for an enrollment token."),
            .optional("authority", .string, "The fingerprint of the CA that issued a custom server certificate."),
        ])

    static let schema: Schema = .component(
        "Operation", "A join token or an enrollment token, in the form of an Incus operation.",
        [
            .required("id", .string), .required("class", .string), .required("description", .string), .required("created_at", .time),
            .required("updated_at", .time), .required("status", .string), .required("status_code", .integer),
            .required("resources", .map(.strings)),
            .required("metadata", metadataSchema),
            .required("may_cancel", .boolean), .required("err", .string), .required("location", .string),
        ])

    var json: JSON {
        .object([
            "id": .string(id), "class": "token", "description": kind == .join ? "Cluster join token" : "Certificate add token",
            "created_at": .string(RFC3339.text(createdAt)), "updated_at": .string(RFC3339.text(createdAt)),
            "status": "Running", "status_code": 103, "resources": resources, "metadata": .object(metadata),
            "may_cancel": true, "err": "", "location": .string(location),
        ])
    }
}
