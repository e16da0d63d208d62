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

    private var intake: RevocationListIntake { RevocationListIntake(exchange: exchange, source: source) }

    /// Imports the CRL of the CA that the path names.
    func importRevocationList() async throws -> Answer {
        let authority: AuthorityRecord = try AuthorityLookup(exchange: exchange).authorityOfPath()
        try requireListContentType()
        let file: RevocationListFile = try await intake.file(exchange.request.body, of: authority)
        let others: [AuthorityWarning] = file.foreignIssuers.isEmpty ? [] : await omissions(beside: authority)
        return try await AuthorityChange.perform(on: authority.fingerprint, exchange: exchange) { change in
            let upload = RevocationListUpload(exchange: change.exchange)
            let before: TokenView = upload.exchange.newestView.tokens
            change.imported = try await upload.intake.store(file, of: authority.fingerprint)
            change.remarks = others + upload.lateRestore(of: authority.fingerprint, since: before)
            return .sync(change.imported?.list?.body.json ?? .null)
        }
    }

    /// One rejected CRL must not hold up the revocations of another CA, so the request fails only at its end.
    func importBundle() async throws -> Answer {
        try requireListContentType()
        return try await AuthorityChange.perform(exchange: exchange) { change in
            try await RevocationListUpload(exchange: change.exchange).importBundle(&change)
        }
    }

    private func importBundle(_ change: inout AuthorityChange) async throws -> Answer {
        let view: TokenView = exchange.newestView.tokens
        let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
        let bundle: RevocationListBundle = try await intake.bundle(
            exchange.request.body, issuers: view.authorityCertificates)
        guard source == .request || bundle.parts.count == 1 else {
            throw Problem.badRequest(
                "the file has the CRLs of several CAs, so name the one that moved or restored applies to")
        }
        var failures: [String] = bundle.failures
        var lists: [Body<CRLFields>] = []
        var labels: [String] = []
        for part in bundle.parts {
            guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint] else { continue }
            do throws(Problem) {
                change.remarks += try await intake.store(
                    part.file, of: record.fingerprint, label: words.label(of: record))
            } catch {
                guard error.status == .badRequest else { throw error }
                failures.append(error.message)
                continue
            }
            change.remarks += lateRestore(of: record.fingerprint, since: view)
            change.subjects.append(record.fingerprint)
            labels.append("CA \(words.label(of: record))")
            if let list: RevocationListRecord = exchange.newestView.tokens.authority(ofCertificate: record.fingerprint)
                .currentList
            {
                lists.append(list.body(of: record))
            }
        }
        guard failures.isEmpty else { throw failure(failures, afterImporting: labels) }
        change.remarks += bundle.notes
        return .sync(Body<ImportedCRLsFields> { $0.crls = lists }.json)
    }

    /// A warning if the CRL of a restored CA had been imported as an ordinary one.
    private func lateRestore(of fingerprint: String, since before: TokenView) -> [AuthorityWarning] {
        guard source == .restoredAuthority,
            let earlier: RevocationListContents = before.authority(ofCertificate: fingerprint).currentList?.contents,
            !earlier.followsRestore, !before.keepsLostRevocations(ofAuthority: fingerprint),
            earlier.hash == exchange.newestView.tokens.authority(ofCertificate: fingerprint).currentList?.contents.hash
        else { return [] }
        return [
            AuthorityWarning(
                "This CRL was active already, so nothing was kept. If it omits revocations, revoke those certificates again, at the CA or with `credence revoke FILE`."
            )
        ]
    }

    private func failure(_ failures: [String], afterImporting labels: [String]) -> Problem {
        let hasChanged: Bool = !labels.isEmpty && exchange.rehearsal == nil
        let imported: [String] =
            hasChanged ? ["Only the CRL of \(labels.joined(separator: " and of ")) was imported"] : []
        return .badRequest((failures + imported).joined(separator: ". "))
    }

    /// Names the CRLs of other CAs in the file. One that is active already needs no attention.
    private func omissions(beside authority: AuthorityRecord) async -> [AuthorityWarning] {
        let view: TokenView = exchange.newestView.tokens
        guard let bundle = try? await intake.bundle(exchange.request.body, issuers: view.authorityCertificates)
        else {
            return [AuthorityWarning("The file also has CRLs of other CAs, which were skipped.")]
        }
        let own: [String] = [authority.fingerprint] + view.keys.authorities.siblings(of: authority.fingerprint)
        let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
        let warnings: [AuthorityWarning] = bundle.parts.compactMap { part in
            guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint],
                !own.contains(record.fingerprint)
            else { return nil }
            let active: RevocationListContents? = view.authority(ofCertificate: record.fingerprint).currentList?
                .contents
            let newest: [RevocationList] = [part.file.completeLists.first, part.file.deltas.first].compactMap(\.self)
            let skipped: String = "The CRL of CA \(words.label(of: record)) in the file was skipped"
            if newest.allSatisfy({ $0.hash == active?.hash || $0.hash == active?.delta?.hash }) {
                return AuthorityWarning("\(skipped), and is active already.", isNote: true)
            }
            return AuthorityWarning(
                "\(skipped). To import every CRL, run `credence authority import-crl FILE` without a name.")
        }
        // The import itself reports the other CRLs with this CA's name.
        let others: RevocationListBundle =
            view.certificate(ofAuthority: authority.fingerprint).map(bundle.withoutRemainders) ?? bundle
        return warnings + others.notes + others.failures.map { AuthorityWarning("In the file, \($0).") }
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
