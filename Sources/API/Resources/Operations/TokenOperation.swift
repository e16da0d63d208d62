import Bodies
import Cluster
import Crypto
import Intake
import JOSE
import Notation
import TrustStore

/// A join token or a certificate add token in the form of an Incus operation.
struct TokenOperation {
    enum Kind { case join, add }

    let kind: Kind
    let id: String
    let createdAt: Int64
    /// Clients tell the two kinds apart by `serverName` and `request`. A join token's five members must all be there, or the
    /// client of LXD fails; of an add token `expiresAt` is absent when it does not expire.
    private let metadata: Body<OperationMetadataFields>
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
    ) -> Body<OperationMetadataFields> {
        Body {
            ($0.serverName, $0.secret, $0.fingerprint, $0.addresses, $0.expiresAt) = (name, secret, fingerprint, addresses, expiresAt)
            if admission.isForVerifiers { $0.verifier = true }
            $0.replicas = admission.replicas
            if admission.isEphemeral { $0.ephemeral = true }
            guard !secret.isEmpty else { return }
            $0.token = JoinToken(
                serverName: name, fingerprint: fingerprint, addresses: addresses, secret: secret, expiresAt: expiresAt,
                isForVerifiers: admission.isForVerifiers, isEphemeral: admission.isEphemeral
            ).text
        }
    }

    /// The fingerprint is that of the certificate which every member shows to clients, since that is what they pin.
    private static func add(
        _ name: String, secret: String, isRestricted: Bool, projects: [String], expiresAt: Int64?, addresses: [String],
        in state: TrustState
    ) -> Body<OperationMetadataFields> {
        let shown = state.cluster?.serverCertificate.first.map { Hex.encode(SHA256.hash($0)) } ?? ""
        var metadata = Body<OperationMetadataFields> { ($0.secret, $0.fingerprint, $0.addresses) = (secret, shown, addresses) }
        metadata.request = Body { ($0.name, $0.type, $0.restricted, $0.projects, $0.token) = (name, "client", isRestricted, projects, true) }
        // An operator's certificate may be renewed before the token is used. Clients of Incus ignore this field.
        if let cluster = state.cluster, cluster.isServerCertificateOperators {
            metadata.authority = Hex.encode(SHA256.hash(cluster.shownAuthority))
        }
        metadata.expiresAt = expiresAt
        guard !secret.isEmpty else { return metadata }
        metadata.token = AddTokenText.text(
            name: name, fingerprint: shown, authority: metadata.authority, addresses: addresses, secret: secret, expiresAt: expiresAt)
        return metadata
    }

    var url: String { "/1.0/operations/\(id)" }

    var json: JSON {
        Body<OperationFields> {
            ($0.id, $0.operationClass) = (id, "token")
            $0.description = kind == .join ? "Cluster join token" : "Certificate add token"
            ($0.createdAt, $0.updatedAt) = (createdAt, createdAt)
            ($0.status, $0.statusCode) = ("Running", 103)
            $0.resources = kind == .join ? ["cluster": []] : [:]
            $0.metadata = metadata
            ($0.mayCancel, $0.err, $0.location) = (true, "", location)
        }.json
    }
}
