import Bodies
import Cluster
import Crypto
import EventLoop
import HTTPTypes
import HashTreeCollections
import Intake
import Notation
import Tokens
import TrustStore

/// Reads and imports the CRLs of a request.
struct RevocationListIntake {
    let exchange: Exchange
    var importer: RevocationListImporter

    init(exchange: Exchange) {
        self.exchange = exchange
        importer = RevocationListImporter(into: exchange.destination)
    }

    /// Throws if none of these CAs signed a CRL in the file.
    func bundle(_ bytes: [UInt8], issuers: [Certificate]) async throws(Problem) -> RevocationListBundle {
        let bundle: RevocationListBundle
        do {
            // A large CRL takes too long to read on a request loop.
            bundle = try await exchange.workspace.loop.runLong {
                try RevocationListBundle(file: bytes, issuers: issuers)
            }
        } catch let error as RevocationListError {
            throw .badRequest("the CRL was rejected: \(error)")
        } catch {
            throw .unavailable(.busy, "this member is parsing too many uploads; try again")
        }
        guard bundle.parts.isEmpty else { return bundle }
        throw .badRequest(
            bundle.failures.first
                ?? "no trusted CA signed the CRL of \(bundle.foreignIssuers); add that CA together with its CRL")
    }

    func store(_ part: RevocationListBundle.Part) async throws(Problem) -> FetchedRevocationList {
        do throws(RevocationListFetchError) {
            return try await importer.run(part.lists, of: part.issuer.issuerIdentity, by: exchange.actor)
        } catch .refused(let refusal) {
            let problem: Problem = .badRequest("the CRL was rejected: \(refusal)")
            if case .older = refusal {
                throw problem.with(ErrorCode(rawValue: RefusalCode.revocationListOlder.rawValue))
            }
            throw problem
        } catch .notCommitted(let error) {
            throw Problem(error)
        } catch {
            throw Problem(error)
        }
    }

    /// Imports the CRLs of several CAs, and activates their first CRLs together.
    ///
    /// One rejected CRL must not hold up the revocations of another CA, so this throws only at its end. The first CRLs then
    /// stay staged, because half of a chain's CRLs would lock its clients out.
    ///
    /// - Parameter view: It has all the CAs.
    mutating func store(_ bundle: RevocationListBundle, namedIn view: TokenView) async throws(Problem)
        -> [AuthorityWarning]
    {
        let words = AuthorityWords(in: view, at: exchange.member.time.roughSeconds)
        importer.stagesFirstList = bundle.parts.count + bundle.unusable.count > 1
        var failures: [String] = bundle.failures
        var warnings: [AuthorityWarning] = []
        var imported: [String] = []
        var staged: [String] = []
        for part in bundle.parts {
            guard let record: AuthorityRecord = view.state.authorities[part.issuer.fingerprint] else { continue }
            let name: String = "CA \(words.label(of: record))"
            do throws(Problem) {
                let result: FetchedRevocationList = try await store(part)
                warnings += result.warnings.map { AuthorityWarning("\(name): \($0)") }
                if let holder: String = importer.holderToActivate(after: result) { staged.append(holder) }
                imported.append(name)
            } catch {
                guard error.status == .badRequest else { throw error }
                failures.append("\(name): \(error.message)")
            }
        }
        guard failures.isEmpty else {
            if exchange.rehearsal == nil, !imported.isEmpty {
                failures.append("Only the CRL of \(imported.joined(separator: " and of ")) was imported")
                if !staged.isEmpty {
                    failures.append("A first CRL revokes already, but is not active until an import succeeds")
                }
            }
            throw .badRequest(failures.joined(separator: ". "))
        }
        if !staged.isEmpty { _ = try await exchange.proposeNext(ActivateRevocationLists(authorities: staged)) }
        return warnings
    }
}

extension RevocationListBundle {
    private static let namedMax: Int = 8

    /// Why the CRLs with the name of a known CA cannot be used, as clauses.
    var failures: [String] {
        unusable.prefix(Self.namedMax).map { "the CRL of \($0.issuer.label) was rejected: \($0.error)" }
    }

    /// A file for other software may have the CRLs of CAs that the cluster does not trust.
    var notes: [AuthorityWarning] {
        guard !foreign.isEmpty else { return [] }
        return [
            .note("A CRL of \(foreignIssuers) was skipped, because no trusted CA signed it.")
        ]
    }

    fileprivate var foreignIssuers: String {
        let labels: [String] = Set(foreign.map(\.issuer.label)).sorted()
        let more: String = labels.count > Self.namedMax ? " and \(labels.count - Self.namedMax) more" : ""
        return labels.prefix(Self.namedMax).joined(separator: ", ") + more
    }
}

extension ClaimedIssuer {
    var label: String { commonName.map { "\"\(PrintableText.of($0))\"" } ?? "an unnamed CA" }
}
