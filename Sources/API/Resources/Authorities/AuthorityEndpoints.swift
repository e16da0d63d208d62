import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// CA certificates whose clients are trusted without an entry of their own, and their revocation lists.
enum AuthorityEndpoints {
    static let all: [Endpoint] = [
        .get("/1.0/authorities", EndpointDocument(
            id: "listAuthorities", tag: .authorities, access: .read, result: .array(.either([AuthorityFields.schema, .string])),
            summary: "List trusted client CAs", query: [.recursion] + EndpointDocument.Parameter.pageOfShortList)) {
            (exchange) throws(Problem) in
            let isRecursive = try exchange.isRecursive
            let authorities = try Page.ofShort(AuthorityLookup(exchange: exchange).authorities, exchange.query, id: \.record.fingerprint)
            return .sync(.array(authorities.map { isRecursive ? $0.json : .string($0.url) }))
        },
        .get("/1.0/authorities/{fingerprint}", EndpointDocument(
            id: "getAuthority", tag: .authorities, access: .read, result: AuthorityFields.schema,
            summary: "Get a trusted CA by fingerprint or fingerprint prefix")) {
            (exchange) throws(Problem) in
            let lookup = AuthorityLookup(exchange: exchange)
            let authority = try lookup.authorityOfPath()
            return Answer.sync(lookup.describe(authority).json).with(.eTag, VersionCondition.tag(authority.version))
        },
        .post("/1.0/authorities", creation, reading: NewAuthorityFields.self) { (exchange, body) async throws in
            let addition = try AuthorityAddition(body, at: exchange.member.time.roughSeconds)
            return try await AuthorityChange.perform(exchange: exchange, addition.run)
        }.acceptingLongBodies(NewAuthorityFields.bytesMax),
        .patch("/1.0/authorities/{fingerprint}", change, reading: AuthorityChangeFields.self) {
            (exchange, body) async throws in
            let lookup = AuthorityLookup(exchange: exchange)
            let authority = try lookup.authorityOfPath()
            let settings = try VersionCondition(exchange, version: authority.version).applied(to: body.change(of: authority))
            return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
                try await change.commit(settings, of: authority, setsURL: body.crlURL?.unlessEmpty != nil || body.crlCA != nil)
                let view: TokenView = change.exchange.newestView.tokens
                let updated: AuthorityDescription? = view.state.authorities[authority.fingerprint].map { lookup.describe($0, in: view) }
                let isStillFetched: Bool = body.crlURL == "" && updated?.status.source != nil
                return Answer.sync(updated?.json ?? .object([:])).noting(Notice.listOfSibling, if: isStillFetched)
            }
        },
        .delete("/1.0/authorities/{fingerprint}", removal) { (exchange) async throws in
            let authority = try AuthorityLookup(exchange: exchange).authorityOfPath()
            return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
                try await AuthorityRemover(exchange: change.exchange).remove(authority, isForced: try exchange.query.value("force") == "true")
            }
        },
        .waiting(.put, "/1.0/authorities/{fingerprint}/crl", listImport) { (exchange) async throws in
            try await RevocationListUpload(exchange: exchange).importRevocationList()
        }.acceptingLongBodies(RevocationList.derBytesMax),
        .post("/1.0/authorities/{fingerprint}/crl/fetch", listFetch, reading: NoFields.self) {
            (exchange, _) async throws in
            let lookup = AuthorityLookup(exchange: exchange)
            let authority = try lookup.authorityOfPath()
            let source: AuthorityRecord = lookup.describe(authority).status.source ?? authority
            return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
                let fetched = try await exchange.member.fetchRevocationList(of: source.fingerprint, into: change.exchange.destination, by: exchange.actor)
                change.imported = fetched
                var list = fetched.list?.body
                list?.new = fetched.isNew
                return .sync(list?.json ?? .null)
            }
        },
        .get("/1.0/crls", EndpointDocument(
            id: "listCRLs", tag: .authorities, access: .read, availability: .onVerifierSocket, result: .array(CRLFields.schema),
            summary: "List active certificate revocation lists (CRLs)",
        exceptions: [.paging: "The cluster's own CRL has no ID, and each CA has only one."])) { (exchange) throws(Problem) in
            .sync(lists(exchange))
        },
        .waiting(.put, "/1.0/crls", bundleImport) { (exchange) async throws in
            try await RevocationListUpload(exchange: exchange).importBundle()
        }.acceptingLongBodies(RevocationList.derBytesMax),
    ]

    static func lists(_ exchange: Exchange) -> JSON {
        let own = exchange.state.clusterList.map { [$0.json] } ?? []
        return .array(own + AuthorityLookup(exchange: exchange).authorities.compactMap { $0.list?.body(of: $0.record).json })
    }

    private static let creation = EndpointDocument(
        id: "createAuthority", tag: .authorities, access: .admin, canBeRehearsed: true, result: .nullable(AuthorityWarningFields.schema),
        summary: "Trust a client CA, or a chain of CAs with their CRLs. Any client that presents a certificate issued by it is trusted. A request with a chain, a CRL or crl_urls can be repeated, and then adds what is missing. Only such a request takes wait and reports its effect",
        query: [AuthorityChange.dryRun], statuses: [201], effect: .inHandler)

    private static let change = EndpointDocument(
        id: "updateAuthority", tag: .authorities, access: .admin, canBeRehearsed: true, result: AuthorityFields.schema,
        summary: "Update the given fields of a trusted CA. Its certificate and type cannot be changed", query: [AuthorityChange.dryRun], statuses: [200, 412])

    private static let removal = EndpointDocument(
        id: "deleteAuthority", tag: .authorities, access: .admin, canBeRehearsed: true, result: .empty,
        summary: "Remove a certificate of a trusted CA. Every member stops trusting it within max_staleness. Another certificate of the same CA takes over the CRL and its URL, and certificates that the CRL revoked stay revoked. The request fails if any client would gain access: because another CA would trust it with more rights or without a CRL, because this CA constrains another CA, or because this CA's CRL is overdue",
        query: [EndpointDocument.Parameter(name: "force", schema: .values(["true", "false"]), summary: "Set to true to remove the CA even if clients would gain access."), AuthorityChange.dryRun], statuses: [200, 409, 412])

    private static let listFetch = EndpointDocument(
        id: "fetchCRL", tag: .authorities, access: .admin, result: .nullable(CRLFields.schema),
        summary: "Fetch the CA's CRL from its crl_url now and activate it. The member that handles the request does the fetch. A failed fetch returns 502 with the reason",
        query: [AuthorityChange.dryRun], body: [], statuses: [200, 409, 502],
        exceptions: [.ifMatch: "The number and the dates of a CRL decide whether it replaces the current one.", .retry: "Each attempt fetches the current CRL."])

    private static let listImport = EndpointDocument(
        id: "importCRL", tag: .authorities, access: .admin, result: .nullable(CRLFields.schema),
        summary: "Import the CA's complete and delta CRLs, in DER, PEM or base64. Every member enforces them within max_staleness. Earlier revocations stay in effect, unless they are holds",
        query: RevocationListUpload.parameters, body: [], bodyType: .crl,
        exceptions: [.ifMatch: "The number and the dates of a CRL decide whether it replaces the current one."])

    private static let bundleImport = EndpointDocument(
        id: "importCRLs", tag: .authorities, access: .admin, result: ImportedCRLsFields.schema,
        summary: "Import CRLs in DER, PEM or base64, each for the trusted CA that signed it. If one is rejected, the request imports the others and then fails",
        query: RevocationListUpload.parameters, body: [], bodyType: .crl,
        exceptions: [.ifMatch: "The number and the dates of a CRL decide whether it replaces the current one."])
}
