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

/// Imports the CRLs in the body of a request.
struct RevocationListUpload {
    static let parameters: [EndpointDocument.Parameter] = [AuthorityChange.dryRun, acceptRemovals, moved]

    private static let acceptRemovals: EndpointDocument.Parameter = EndpointDocument.Parameter(
        name: "accept_removals", schema: .values(["true", "false"]),
        summary:
            "Set to true to undo the revocations that the CA's earlier CRLs had, and that these omit. The body must have every current CRL of one CA."
    )
    private static let moved: EndpointDocument.Parameter = EndpointDocument.Parameter(
        name: "moved", schema: .values(["true", "false"]),
        summary:
            "Set to true if these CRLs replace all of the CA's other CRLs. The revocations of those stay in effect.")

    let exchange: Exchange

    private func intake(for change: AuthorityChange) throws(Problem) -> RevocationListIntake {
        try requireListContentType()
        var intake = RevocationListIntake(exchange: change.exchange)
        intake.importer.options.acceptsRemovals = try exchange.query.flag(Self.acceptRemovals.name) ?? false
        intake.importer.options.replacesScopes = try exchange.query.flag(Self.moved.name) ?? false
        // Ignoring the parameter of the previous release would undo the revocations that it is meant to keep.
        guard exchange.state.supports(.lastingRevocations) || !exchange.query.isGiven("restored") else {
            throw .badRequest("a restored CA's revocations are kept only at feature level 9; finish the upgrade first")
        }
        return intake
    }

    /// Imports the CRLs of the CA that the path names.
    func importRevocationList() async throws -> Answer {
        let authority: AuthorityRecord = try AuthorityLookup(exchange: exchange).authorityOfPath()
        return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
            let intake: RevocationListIntake = try intake(for: change)
            let view: TokenView = exchange.newestView.tokens
            guard let issuer: Certificate = view.certificate(ofAuthority: authority.fingerprint) else {
                throw Problem(RevocationListFetchError.noAuthority)
            }
            let bundle: RevocationListBundle = try await intake.bundle(
                exchange.request.body, issuers: [issuer] + view.authorityCertificates)
            guard let own = bundle.parts.first(where: { $0.issuer.issuerIdentity == issuer.issuerIdentity }) else {
                let hasOtherKey: Bool = bundle.parts.contains { $0.issuer.issuerName == issuer.issuerName }
                let error: RevocationListError = hasOtherKey ? .badSignature : .wrongIssuer
                throw Problem.badRequest(bundle.failures.first ?? "the CRL was rejected: \(error)")
            }
            change.imported = try await intake.store(own)
            change.remarks = omissions(in: bundle, beside: issuer, in: view)
            return .sync(change.imported?.list?.body.json ?? .null)
        }
    }

    /// Imports each CRL for the CA that signed it.
    func importBundle() async throws -> Answer {
        try await AuthorityChange.perform(exchange: exchange) { change in
            var intake: RevocationListIntake = try intake(for: change)
            let view: TokenView = exchange.newestView.tokens
            let bundle: RevocationListBundle = try await intake.bundle(
                exchange.request.body, issuers: view.authorityCertificates)
            let options: RevocationListImport.Options = intake.importer.options
            guard bundle.parts.count == 1 || !(options.acceptsRemovals || options.replacesScopes) else {
                throw Problem.badRequest(
                    "the file has the CRLs of several CAs, so name the one that the option applies to")
            }
            change.subjects = bundle.parts.map(\.issuer.fingerprint)
            change.remarks = try await intake.store(bundle, namedIn: view) + bundle.notes
            let after: TokenView = change.exchange.newestView.tokens
            let lists: [Body<CRLFields>] = change.subjects.compactMap { after.state.authorities[$0] }.compactMap {
                after.authority(ofCertificate: $0.fingerprint).currentList?.body(of: $0)
            }
            return .sync(Body<ImportedCRLsFields> { $0.crls = lists }.json)
        }
    }

    /// Names the other CRLs in the file. One that is active already needs no attention.
    private func omissions(in bundle: RevocationListBundle, beside issuer: Certificate, in view: TokenView)
        -> [AuthorityWarning]
    {
        let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
        var warnings: [AuthorityWarning] =
            bundle.notes + bundle.failures.map { AuthorityWarning("In the file, \($0).") }
        for part in bundle.parts where part.issuer.issuerIdentity != issuer.issuerIdentity {
            guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint] else { continue }
            let active: [[UInt8]] = view.authority(part.issuer.issuerIdentity).crls.flatMap(\.hashes)
            let isActive: Bool = part.lists.map(\.hash).allSatisfy(active.contains)
            let outcome: String =
                isActive
                ? ", and is active already"
                : ". To import every CRL, run `credence authority import-crl FILE` without a name"
            warnings.append(
                AuthorityWarning(
                    "The CRL of CA \(words.label(of: record)) in the file was skipped\(outcome).", isNote: isActive))
        }
        return warnings
    }

    private func requireListContentType() throws(Problem) {
        guard let type: String = exchange.request.head.value(of: .contentType) else { return }
        let essence: String = type.prefix { $0 != ";" }.trimmingSpaces.lowercased()
        let known: [String] = ["application/pkix-crl", "application/x-pem-file", "application/octet-stream"]
        guard known.contains(essence) else {
            throw Problem(
                .unsupportedMediaType,
                "the body must be a CRL, with one of these content types: " + known.joined(separator: ", "))
        }
    }
}
