import Bodies
import Cluster
import HTTPTypes
import JOSE
import Raft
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
            let isVisible = CertificateLookup(exchange: exchange).visibility
            return try await exchange.list(
                limit: limit, of: { CertificateLookup(exchange: exchange).candidates(filter, after: page.after) },
                where: { isVisible($0) && filter.admits($0) && narrowing.admits($0) }, as: { isRecursive ? $0.json : .string($0.url) })
        },
        .getWaiting("/1.0/certificates/{fingerprint}", EndpointDocument(
            id: "getCertificate", tag: .certificates, access: .scopeOrRestricted(.read), role: .certificates, result: CertificateFields.schema,
            summary: "Get a trusted certificate by fingerprint or fingerprint prefix")) {
            (exchange) async throws(Problem) in
            let certificate = try await CertificateLookup(exchange: exchange).certificateOfPath()
            guard CertificateLookup(exchange: exchange).visibility(certificate) else { throw .notFound("Certificate", nil) }
            return Answer.sync(certificate.detailedJSON).with(.eTag, certificate.entityTag)
        },
        .post("/1.0/certificates", creation, reading: NewCertificateFields.self) { (exchange, request) async throws in
            let body = CertificateBody(request.entry)
            if let token = request.trustToken?.unlessEmpty ?? request.password?.unlessEmpty { return try await CertificateAddition(exchange: exchange).redeemAddToken(token, body) }
            try exchange.caller.require(.admin, orRole: .certificates, in: exchange.view.tokens)
            return request.token ? try await CertificateAddition(exchange: exchange).createAddToken(body) : try await CertificateAddition(exchange: exchange).addCertificate(body)
        },
        .put("/1.0/certificates/{fingerprint}", replacement, reading: CertificateChangeFields.self) {
            (exchange, body) async throws(Problem) in
            try await CertificateUpdate(exchange: exchange).changeCertificate(body, isWhole: true)
        },
        .patch("/1.0/certificates/{fingerprint}", change, reading: CertificateChangeFields.self) {
            (exchange, body) async throws(Problem) in
            try await CertificateUpdate(exchange: exchange).changeCertificate(body, isWhole: false)
        },
        .delete("/1.0/certificates/{fingerprint}", EndpointDocument(
            id: "deleteCertificate", tag: .certificates, access: .admin, role: .certificates, canBeRehearsed: true, result: .empty,
            summary: "Remove a certificate from the trust store on every member", statuses: [200, 412])) {
            (exchange) async throws(Problem) in
            let record = try await CertificateUpdate(exchange: exchange).entryOfPath()
            let version = try exchange.expectedVersion(of: record.version)
            // The revocations of a renewable entry follow from its record, so a member that is behind must catch up first.
            if let version, version > record.version {
                throw Problem(.preconditionFailed, "ETag doesn't match: \(record.version.rawValue) vs \(version.rawValue)")
            }
            let removal = exchange.view.tokens.removal(of: record, expecting: version)
            try await RoleAccess(exchange: exchange).acting(.certificates, making: removal).propose(inOrder: removal)
            return Answer.sync(.object([:])).notingRemoval(of: record, exchange)
        },
    ]

    private static let listing = EndpointDocument(
        id: "listCertificates", tag: .certificates, access: .scopeOrRestricted(.read), role: .certificates, result: .array(.either([CertificateFields.schema, .string])),
        summary: "List trusted certificates, including those of members",
        query: [
            .recursion, EndpointDocument.Parameter(name: "filter", summary: "Filter expression, such as \"type eq client and name eq ci\"."),
            .init(name: "limit", schema: .integer, summary: "Maximum number of items to return, 1 to \(Page.limitMax). Default: all."),
            .init(name: "after", summary: "Fingerprint of the last item of the previous page."),
        ] + CredentialFilter.Parameter.ofCertificates.map(\.document),
        statuses: [200, 400, 409])

    private static let creation = EndpointDocument(
        id: "createCertificate", tag: .certificates, access: .scopeOrProof(.admin, .addToken), role: .certificates, canBeRehearsed: true, result: .nullable(OperationFields.schema),
        summary: "Trust a certificate, create an enrollment token (a certificate add token in Incus), or redeem one for the client certificate of the TLS connection",
        unknownMembers: .ignored, statuses: [201, 202],
        exceptions: [.effect: "It takes no access away."])

    private static let replacement = EndpointDocument(
        id: "replaceCertificate", tag: .certificates, access: .scopeOrRestricted(.admin), result: .empty,
        summary: "Replace a trust store entry. Omitted fields are cleared, except certificate, name and renewable",
        unknownMembers: .ignored, statuses: [200, 412])

    private static let change = EndpointDocument(
        id: "updateCertificate", tag: .certificates, access: .scopeOrRestricted(.admin), canBeRehearsed: true, result: .empty,
        summary: "Update the given fields of a trust store entry", unknownMembers: .ignored, statuses: [200, 412])
}
