import Cluster
import HTTPTypes
import JOSE
import Tokens
import TrustStore

/// Trusted certificates, as clients of Incus know them (docs/guides/compatible-apis.md).
enum CertificateEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/certificates", listing) { (exchange) async throws(Problem) in
            let filter = try CertificateFilter(try exchange.query.value("filter"))
            let isRecursive = try exchange.isRecursive
            let page = try Page(exchange.query)
            let narrowing = try CredentialFilter(
                exchange.query, supporting: CredentialFilter.Parameter.ofCertificates, state: exchange.state, now: exchange.member.time.roughSeconds)
            // Incus clients expect the whole list.
            let limit = exchange.query.isGiven("limit") ? page.limit : .max
            return try await exchange.list {
                let certificates = CertificateLookup(exchange: exchange).certificates(filter, after: page.after)
                return .array(certificates.lazy.filter { narrowing.admits($0) }.prefix(limit).map { isRecursive ? $0.json : .string($0.url) })
            }
        },
        .getWaiting("/1.0/certificates/{fingerprint}", EndpointDocument(
            id: "getCertificate", tag: .certificates, result: CertificateDescription.schema,
            summary: "Get a trusted certificate by fingerprint or fingerprint prefix")) {
            (exchange) async throws(Problem) in
            let certificate = try await CertificateLookup(exchange: exchange).certificateOfPath()
            guard CertificateLookup(exchange: exchange).visibleRoles.includes(certificate.roleID) else { throw .notFound("Certificate", nil) }
            return Answer.sync(certificate.json).with(.eTag, certificate.entityTag)
        },
        .post("/1.0/certificates", creation, reading: CertificateBody.init) { (exchange, body) async throws(Problem) in
            guard body.isRenewable != true else { throw .field("renewable", "can be true only for a certificate from POST /1.0/certificates/issue") }
            if let token = body.trustToken { return try await CertificateAddition(exchange: exchange).redeemAddToken(token, body) }
            try exchange.caller.require(.admin, orRole: .certificates, in: exchange.view.tokens)
            return body.wantsToken ? try await CertificateAddition(exchange: exchange).createAddToken(body) : try await CertificateAddition(exchange: exchange).addCertificate(body)
        },
        .put("/1.0/certificates/{fingerprint}", replacement, reading: CertificateBody.init) {
            (exchange, body) async throws(Problem) in
            try await CertificateUpdate(exchange: exchange).changeCertificate(body, isWhole: true)
        },
        .patch("/1.0/certificates/{fingerprint}", change, reading: CertificateBody.init) {
            (exchange, body) async throws(Problem) in
            try await CertificateUpdate(exchange: exchange).changeCertificate(body, isWhole: false)
        },
        .delete("/1.0/certificates/{fingerprint}", EndpointDocument(
            id: "deleteCertificate", tag: .certificates, result: .empty,
            summary: "Remove a certificate from the trust store on every member", statuses: [200, 412])) {
            (exchange) async throws(Problem) in
            let record = try await CertificateUpdate(exchange: exchange).entryOfPath()
            let version = try exchange.expectedVersion(of: record.version)
            let removal = exchange.view.tokens.removal(of: record, expecting: version)
            try await RoleAccess(exchange: exchange).acting(.certificates, making: removal).propose(inOrder: removal)
            return .sync(.object([:]))
        },
    ]

    private static let listing = EndpointDocument(
        id: "listCertificates", tag: .certificates, result: .array(.either([CertificateDescription.schema, .string])),
        summary: "List trusted certificates, including those of members",
        query: [
            .recursion, EndpointDocument.Parameter(name: "filter", summary: "Filter expression, such as \"type eq client and name eq ci\"."),
            .init(name: "limit", schema: .integer, summary: "Maximum number of items to return, 1 to \(Page.limitMax). Default: all."),
            .init(name: "after", summary: "Fingerprint of the last item of the previous page."),
        ] + CredentialFilter.Parameter.ofCertificates.map(\.document),
        statuses: [200, 400, 409])

    private static let members: [EndpointDocument.Field] = [
        .optional("name", .string, "Display name. Default: the certificate's common name."),
        .optional("type", .string, "client, or metrics for a certificate that may only read metrics. Cannot be changed later."),
        .optional("restricted", .boolean, "If true, the certificate has no administrative access."),
        .optional("projects", .strings, "Projects that a restricted certificate may use."),
        .optional("description", .string, "Free-form description."),
        .optional("certificate", .string, "Certificate, as PEM or base64-encoded DER. In an update, it replaces the entry's certificate."),
    ]

    private static let creation = EndpointDocument(
        id: "createCertificate", tag: .certificates, result: .nullable(TokenOperation.schema),
        summary: "Trust a certificate, create an enrollment token (a certificate add token in Incus), or redeem one for the client certificate of the TLS connection",
        body: members + [
            .optional("token", .boolean, "If true, create an enrollment token."),
            .optional("trust_token", .string, "Enrollment token to redeem."),
            .optional("password", .string, "Alias of trust_token, used by older clients."),
        ],
        unknownMembers: .ignored, statuses: [201, 202])

    private static let renewable = EndpointDocument.Field.optional(
        "renewable", .boolean, "Whether the holder can renew a certificate from the cluster CA. If omitted, it is unchanged.")

    private static let proof = EndpointDocument.Field.optional(
        "certificate_request", .string,
        "Required when a non-administrator renews their own certificate: a PKCS #10 request in PEM, signed with the new certificate's key, with the old certificate's fingerprint as its common name.")

    private static let replacement = EndpointDocument(
        id: "replaceCertificate", tag: .certificates, result: .empty,
        summary: "Replace a trust store entry. Omitted fields are cleared, except certificate, name and renewable", body: members + [renewable, proof],
        unknownMembers: .ignored, statuses: [200, 412])

    private static let change = EndpointDocument(
        id: "updateCertificate", tag: .certificates, result: .empty,
        summary: "Update the given fields of a trust store entry", body: members + [renewable, proof], unknownMembers: .ignored, statuses: [200, 412])
}
