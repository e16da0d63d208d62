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
    static let parameters: [EndpointDocument.Parameter] = [AuthorityChange.dryRun, moved, restored]

    private static let moved: EndpointDocument.Parameter = EndpointDocument.Parameter(
        name: "moved", schema: .values(["true", "false"]),
        summary:
            "Set to true to accept a CRL that looks like a second partition, because its distribution point or its scope has changed."
    )
    private static let restored: EndpointDocument.Parameter = EndpointDocument.Parameter(
        name: "restored", schema: .values(["true", "false"]),
        summary:
            "Set to true if the CA was restored from a backup. The CRL may then have a lower number, and the revocations that it omits stay in effect."
    )

    let exchange: Exchange

    private var source: RevocationListImport.Source {
        if exchange.query.isGiven(Self.restored.name, as: "true") { return .restoredAuthority }
        return exchange.query.isGiven(Self.moved.name, as: "true") ? .movedList : .request
    }

    /// Imports the CRL of the CA that the path names.
    func importRevocationList() async throws -> Answer {
        let authority: AuthorityRecord = try AuthorityLookup(exchange: exchange).authorityOfPath()
        try requireListContentType()
        let bytes: [UInt8] = exchange.request.body
        let file: RevocationListFile = try await exchange.readingLists { try RevocationListFile(bytes, of: authority) }
        let others: [AuthorityWarning] = file.hasForeignLists ? await omissions(beside: authority) : []
        return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
            change.imported = try await exchange.importList(file, of: authority.fingerprint, from: source)
            change.remarks = others
            return .sync(change.imported?.list?.body.json ?? .null)
        }
    }

    /// One rejected CRL must not hold up the revocations of another CA, so the request fails only at its end.
    func importBundle() async throws -> Answer {
        try requireListContentType()
        return try await AuthorityChange.perform(exchange: exchange) { change in
            let view: TokenView = exchange.newestView.tokens
            let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
            let bundle: RevocationListBundle = try await exchange.listBundle(
                exchange.request.body, issuers: view.authorityCertificates)
            var failures: [String] = bundle.failures()
            var lists: [Body<CRLFields>] = []
            var labels: [String] = []
            for part in bundle.parts {
                guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint] else { continue }
                let label: String = "CA \(words.label(of: record))"
                do throws(Problem) {
                    let result: FetchedRevocationList = try await exchange.importList(
                        part.file, of: record.fingerprint, from: source)
                    change.subjects.append(record.fingerprint)
                    change.remarks += result.warnings.map { AuthorityWarning("\(label): \($0)") }
                    labels.append(label)
                    if let list: RevocationListRecord = result.list { lists.append(list.body(of: record)) }
                } catch {
                    guard error.status == .badRequest else { throw error }
                    failures.append("\(label): \(error.message)")
                }
            }
            guard failures.isEmpty else { throw failure(failures, afterImporting: labels) }
            change.remarks += bundle.notes
            return .sync(Body<ImportedCRLsFields> { $0.crls = lists }.json)
        }
    }

    private func failure(_ failures: [String], afterImporting labels: [String]) -> Problem {
        let hasChanged: Bool = !labels.isEmpty && !exchange.destination.isRehearsal
        let imported: [String] =
            hasChanged ? ["Only the CRL of \(labels.joined(separator: " and of ")) was imported"] : []
        return .badRequest((failures + imported).joined(separator: ". "))
    }

    /// Names the CRLs of other CAs in the file. One that is active already needs no attention.
    private func omissions(beside authority: AuthorityRecord) async -> [AuthorityWarning] {
        let view: TokenView = exchange.newestView.tokens
        guard let bundle = try? await exchange.listBundle(exchange.request.body, issuers: view.authorityCertificates)
        else {
            return [AuthorityWarning("The file also has CRLs of other CAs, which were skipped.")]
        }
        let own: [String] = [authority.fingerprint] + view.keys.authorities.siblings(of: authority.fingerprint)
        let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
        let warnings: [AuthorityWarning] = bundle.parts.compactMap { part in
            guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint],
                !own.contains(record.fingerprint)
            else { return nil }
            let active: RevocationListContents? = view.currentList(ofAuthority: record.fingerprint)?.contents
            let newest: [RevocationList] = [part.file.completeLists.first, part.file.deltas.first].compactMap(\.self)
            let skipped: String = "The CRL of CA \(words.label(of: record)) in the file was skipped"
            if newest.allSatisfy({ $0.hash == active?.hash || $0.hash == active?.delta?.hash }) {
                return AuthorityWarning("\(skipped), and is active already.", isNote: true)
            }
            return AuthorityWarning(
                "\(skipped). To import every CRL, run `credence authority import-crl FILE` without a name.")
        }
        return warnings + bundle.notes
            + bundle.failures(excluding: view.certificate(ofAuthority: authority.fingerprint)?.subjectCommonName).map {
                AuthorityWarning("In the file, \($0).")
            }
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
