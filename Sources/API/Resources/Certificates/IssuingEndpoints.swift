import Cluster
import Crypto
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import TrustStore

/// Client certificates from the cluster's own CA, and its CRL.
enum IssuingEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/certificates/issue", issuing, reading: IssueRequest.init) { (received, body) async throws(Problem) in
            let exchange = try await RoleAccess(exchange: received).acting(.certificates) { (role, _) throws(CommandRefusal) in
                try role.checkCertificate(name: body.name, isRestricted: body.isRestricted, projects: body.projects)
                try role.checkLifetime(body.lifetimeSeconds(through: role))
            }
            let request = try body.parsed()
            let requestID = try exchange.requestID
            let record: TrustedCertificateRecord
            do throws(ProposeError) {
                record = try await exchange.member.issueCertificate(
                    for: request, name: body.name, lifetimeSeconds: body.lifetimeSeconds(through: exchange.caller.actingRole),
                    isRenewable: body.isRenewable, isRestricted: body.isRestricted, projects: body.projects,
                    summary: body.summary, by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .created(IssuingResponses(exchange: exchange).describe(issued: record), location: "/1.0/certificates/\(record.fingerprint)")
        },
        .get("/crl/cluster.crl", EndpointDocument(
            id: "getClusterCRL", tag: .certificates, result: .noJSON,
            summary: "Get the CRL of the cluster CA in DER format. It is identical on every member", statuses: [200, 304, 404], plainType: "application/pkix-crl")) {
            (exchange) throws(Problem) in
            guard let list = exchange.state.clusterList else { throw .notFound("the cluster CA has not issued any client certificates yet, so it has no CRL") }
            return IssuingResponses(exchange: exchange).answer(list: list.der)
        },
        .get("/crl/cluster-former.crl", EndpointDocument(
            id: "getPreviousClusterCRL", tag: .certificates, result: .noJSON,
            summary: "Get the same CRL signed by the previous cluster CA, during a CA rotation", statuses: [200, 304, 404], plainType: "application/pkix-crl")) {
            (exchange) throws(Problem) in
            guard exchange.state.cluster?.formerAuthority != nil, let list = exchange.state.clusterList?.formerDER else { throw .notFound("no CA rotation is in progress, so there is no previous CA") }
            return IssuingResponses(exchange: exchange).answer(list: list)
        },
    ]

    private static let issuing = EndpointDocument(
        id: "issueCertificate", tag: .certificates, result: IssuingResponses.issuedSchema,
        summary: "Issue a client certificate from the cluster CA for a certificate signing request, and trust it",
        body: [
            .required("name", .string, "Common name of the certificate and name of its trust store entry, at most 64 bytes."),
            .required("certificate_request", .string, "PKCS #10 request in PEM. Only its public key is used."),
            .optional("days", .integer, "Validity in days, \(Member.issuedDaysRange.lowerBound) to \(Member.issuedDaysRange.upperBound). Default: \(Member.issuedDaysDefault)."),
            .optional("expires_in", .integer, "Validity in seconds, from \(CertificateRenewalRules.lifetimeSecondsRange.lowerBound). Use it instead of days."),
            .optional("renewable", .boolean, "If true, the holder can renew the certificate. Requires the admin scope."),
            .optional("restricted", .boolean, "If true, the certificate has no administrative access."),
            .optional("projects", .strings, "Projects that a restricted certificate may use."),
            .optional("description", .string, "Free-form description."),
        ],
        statuses: [201])
}

private struct IssueRequest {
    let name: String
    let text: String
    private let requestedSeconds: Int64?
    let isRenewable: Bool
    let isRestricted: Bool
    let projects: [String]
    let summary: String

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        name = try reader.string("name", min: 1)
        text = try reader.string("certificate_request", max: CertificateBody.certificateBytesMax)
        let days = try reader.optionalInteger("days", in: Member.issuedDaysRange)
        let seconds = try reader.optionalInteger("expires_in", in: CertificateRenewalRules.lifetimeSecondsRange)
        guard days == nil || seconds == nil else { throw JSONFieldError(field: "expires_in", "cannot be combined with days") }
        requestedSeconds = seconds ?? days.map { $0 * 86_400 }
        isRenewable = try reader.optionalBool("renewable") ?? false
        isRestricted = try reader.optionalBool("restricted") ?? false
        projects = try reader.optionalStrings("projects", max: StateLimits.projectsMax) ?? []
        summary = try reader.optionalString("description") ?? ""
    }

    /// A role's maximum shortens the default.
    func lifetimeSeconds(through role: RoleRecord?) -> Int64 {
        let usual = Member.issuedDaysDefault * 86_400
        return requestedSeconds ?? max(CertificateRenewalRules.lifetimeSecondsRange.lowerBound, role?.lifetime(default: usual) ?? usual)
    }

    /// Its own signature is checked, and the strength of its key as that of any certificate to trust.
    func parsed() throws(Problem) -> CertificateRequest {
        let request: CertificateRequest
        do throws(CryptoError) {
            request = try CertificateRequest(text: text)
        } catch {
            throw .field("certificate_request", "is not a PKCS #10 request signed with its own key: \(error)")
        }
        try CertificateFitness.check(request.publicKey)
        return request
    }
}

extension ClusterListRecord {
    var json: JSON {
        .object([
            "number": .string(String(number, radix: 16)), "this_update": .string(RFC3339.text(thisUpdateAt)),
            "next_update": .string(RFC3339.text(nextUpdateAt)), "entries": .integer(count), "sha256": .string(Hex.encode(SHA256.hash(der))),
            "authority": .null, "issuer": "cluster",
        ])
    }
}

/// Builds the responses for issued certificates and CRLs.
struct IssuingResponses {
    let exchange: Exchange

    func answer(list der: [UInt8]) -> Answer {
        Answer(status: .ok, body: .plain(der, contentType: "application/pkix-crl")).tagged()
    }

    static let issuedSchema: Schema = .component(
        "IssuedCertificate", "A client certificate that the cluster CA issued.",
        [
            .required("fingerprint", .string),
            .required("certificate", .string, "The certificate in PEM."),
            .required("name", .string), .required("serial", .nullable(.string)), .required("expires_at", .nullable(.time)),
            .required("authority", .string, "The certificate of the cluster CA in PEM."),
        ])

    func describe(issued record: TrustedCertificateRecord) -> JSON {
        // Of the newest view: this exchange's is older than the entry.
        let issued = exchange.member.view.state.issuedCertificates[record.fingerprint]
        return .object([
            "fingerprint": .string(record.fingerprint), "certificate": .string(PEM.encode(label: "CERTIFICATE", record.certificate)),
            "name": .string(record.name), "serial": issued.map { .string(Hex.encode($0.serial)) } ?? .null,
            "expires_at": issued.map { .string(RFC3339.text($0.expiresAt)) } ?? .null,
            "authority": .string(exchange.state.cluster.map { PEM.encode(label: "CERTIFICATE", $0.caCertificate) } ?? ""),
        ])
    }
}
