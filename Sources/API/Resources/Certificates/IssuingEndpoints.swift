import Bodies
import Cluster
import Crypto
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import TrustStore

/// Client certificates from the cluster's own CA.
enum IssuingEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/certificates/issue", issuing, reading: IssueRequestFields.self) { (received, body) async throws in
            guard body.days == nil || body.expiresIn == nil else { throw body.problem(\.expiresIn, "cannot be combined with days") }
            let isRestricted: Bool = try Restriction.ofNewEntry(body.restricted, projects: body.projects)
            let exchange = try await RoleAccess(exchange: received).acting(.certificates) { (role, _) throws(CommandRefusal) in
                try role.checkCertificate(name: body.name, isRestricted: isRestricted, projects: body.projects ?? [])
                try role.checkLifetime(body.lifetimeSeconds(through: role))
            }
            let request = try body.parsed()
            let requestID = try exchange.requestID
            let record: TrustedCertificateRecord = try await exchange.member.issueCertificate(
                for: request, name: body.name, lifetimeSeconds: body.lifetimeSeconds(through: exchange.caller.actingRole),
                isRenewable: body.renewable, isRestricted: isRestricted, projects: body.projects ?? [],
                summary: body.description ?? "", by: exchange.actor, requestID: requestID)
            return Answer.created(IssuingResponses(exchange: exchange).describe(issued: record), location: "/1.0/certificates/\(record.fingerprint)")
        },
    ]

    private static let issuing = EndpointDocument(
        id: "issueCertificate", tag: .certificates, access: .admin, role: .certificates, result: IssuedCertificateFields.schema,
        summary: "Issue a client certificate from the cluster CA for a certificate signing request, and trust it",
        statuses: [201],
        exceptions: [.effect: "It takes no access away."])
}

extension Body<IssueRequestFields> {
    /// A role's maximum shortens the default.
    func lifetimeSeconds(through role: RoleRecord?) -> Int64 {
        let usual = IssueRequestFields.daysDefault * 86_400
        return self.expiresIn ?? self.days.map { $0 * 86_400 } ?? max(CertificateRenewalRules.lifetimeSecondsRange.lowerBound, role?.lifetime(default: usual) ?? usual)
    }

    /// Its own signature is checked, and the strength of its key as that of any certificate to trust.
    func parsed() throws(Problem) -> CertificateRequest {
        let request: CertificateRequest
        do throws(CryptoError) {
            request = try CertificateRequest(text: self.request.certificateRequest)
        } catch {
            throw .field("certificate_request", "is not a PKCS #10 request signed with its own key: \(error)")
        }
        try CertificateFitness.check(request.publicKey)
        return request
    }
}

extension ClusterListRecord {
    var json: JSON {
        Body<CRLFields> {
            $0.number = String(number, radix: 16)
            $0.thisUpdate = thisUpdateAt
            $0.nextUpdate = nextUpdateAt
            $0.entries = count
            $0.sha256 = Hex.encode(layout?.sha256 ?? SHA256.hash(der))
            $0.authority = nil
            $0.issuer = "cluster"
        }.json
    }
}

/// Builds the responses for issued certificates.
struct IssuingResponses {
    let exchange: Exchange

    func describe(issued record: TrustedCertificateRecord, recovery: Certificate? = nil) -> JSON {
        // Of the newest view: this exchange's is older than the entry.
        let issued = exchange.member.view.state.issuedCertificates[record.fingerprint]
        return Body<IssuedCertificateFields> {
            $0.fingerprint = record.fingerprint
            $0.certificate = PEM.encode(label: "CERTIFICATE", record.certificate)
            $0.name = record.name
            $0.recoveryCertificate = recovery?.pem
            $0.serial = issued.map { Hex.encode($0.serial) }
            $0.expiresAt = issued?.expiresAt
            $0.authority = exchange.state.cluster.map { PEM.encode(label: "CERTIFICATE", $0.caCertificate) } ?? ""
        }.json
    }
}
