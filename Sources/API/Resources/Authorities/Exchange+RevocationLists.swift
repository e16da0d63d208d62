import Bodies
import Cluster
import Crypto
import EventLoop
import Intake
import Notation
import Tokens
import TrustStore

/// Reads and imports the CRLs of a request.
extension Exchange {
    /// A large CRL takes too long to read on a request loop.
    func readingLists<Value: Sendable>(_ read: @escaping @Sendable () throws -> Value) async throws(Problem) -> Value {
        do {
            return try await workspace.loop.runLong(read)
        } catch let refusal as RevocationListRefusal {
            throw Problem(refusal)
        } catch let error as RevocationListError {
            throw Problem(RevocationListRefusal.unfit(error))
        } catch {
            throw .unavailable(.busy, "this member is parsing too many uploads; try again")
        }
    }

    /// Throws if none of these CAs signed a CRL in the file.
    func listBundle(_ bytes: [UInt8], issuers: [Certificate]) async throws(Problem) -> RevocationListBundle {
        let bundle: RevocationListBundle = try await readingLists {
            try RevocationListBundle(RevocationListEncoding.derOrPEM(bytes), issuers: issuers)
        }
        guard bundle.parts.isEmpty else { return bundle }
        throw .badRequest(
            bundle.failures().first
                ?? "no trusted CA signed the CRL of \(bundle.foreignIssuers); add that CA together with its CRL")
    }

    /// - Parameter additions: The CAs that the request is about to trust.
    func importList(
        _ file: RevocationListFile, of fingerprint: String, from source: RevocationListImport.Source,
        additions: [NewAuthority] = []
    ) async throws(Problem) -> FetchedRevocationList {
        do throws(RevocationListRefusal) { try file.check(at: member.time.roughSeconds) } catch { throw Problem(error) }
        do throws(RevocationListFetchError) {
            return try await member.importRevocationList(
                file, of: fingerprint, from: source, additions: additions, into: destination, by: actor)
        } catch .refused(let refusal) {
            throw Problem(refusal)
        } catch .notCommitted(let error) {
            throw Problem(error)
        } catch {
            throw .unavailable(.busy, "\(error)")
        }
    }
}

extension Problem {
    fileprivate init(_ refusal: RevocationListRefusal) { self = .badRequest("the CRL was rejected: \(refusal)") }
}

extension RevocationListBundle {
    private static let namedMax: Int = 8

    /// Why the CRLs with the name of a known CA cannot be used, as clauses.
    ///
    /// - Parameter name: The common name of a CA whose CRLs are reported elsewhere.
    func failures(excluding name: String? = nil) -> [String] {
        let failed: [Remainder] = remainders.filter {
            $0.error != .wrongIssuer && (name == nil || $0.issuerName != name)
        }
        return failed.prefix(Self.namedMax).map { "the CRL of \($0.label) was rejected: \($0.error)" }
    }

    /// A file for other software may have the CRLs of CAs that the cluster does not trust.
    var notes: [AuthorityWarning] {
        guard !foreignIssuers.isEmpty else { return [] }
        return [
            AuthorityWarning("The CRL of \(foreignIssuers) was skipped, because no trusted CA signed it.", isNote: true)
        ]
    }

    fileprivate var foreignIssuers: String {
        let labels: [String] = Set(remainders.filter { $0.error == .wrongIssuer }.map(\.label)).sorted()
        let more: String = labels.count > Self.namedMax ? " and \(labels.count - Self.namedMax) more" : ""
        return labels.prefix(Self.namedMax).joined(separator: ", ") + more
    }
}

extension RevocationListBundle.Remainder {
    fileprivate var label: String { issuerName.map { "\"\(PrintableText.of($0))\"" } ?? "an unnamed CA" }
}
