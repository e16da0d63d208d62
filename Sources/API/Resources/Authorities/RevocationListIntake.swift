import Bodies
import Cluster
import Crypto
import EventLoop
import HTTPTypes
import Intake
import Notation
import Tokens
import TrustStore

/// Reads and imports the CRLs of a request.
struct RevocationListIntake {
    let exchange: Exchange
    var source: RevocationListImport.Source = .request
    /// The CAs that the request is about to trust.
    var additions: [NewAuthority] = []

    func file(_ bytes: [UInt8], of authority: AuthorityRecord) async throws(Problem) -> RevocationListFile {
        try await offLoop { try RevocationListFile(bytes, of: authority) }
    }

    /// Throws if none of these CAs signed a CRL in the file.
    func bundle(_ bytes: [UInt8], issuers: [Certificate]) async throws(Problem) -> RevocationListBundle {
        let bundle: RevocationListBundle = try await offLoop {
            try RevocationListBundle(RevocationListEncoding.derOrPEM(bytes), issuers: issuers)
        }
        guard bundle.parts.isEmpty else { return bundle }
        throw .badRequest(
            bundle.failures.first
                ?? "no trusted CA signed the CRL of \(bundle.foreignIssuers); add that CA together with its CRL")
    }

    func store(_ file: RevocationListFile, of fingerprint: String) async throws(Problem) -> FetchedRevocationList {
        var preferred: RevocationListFile = file
        if source == .movedList { preferred.prefersAuthorities = needsListForAuthorities(in: file, of: fingerprint) }
        do throws(RevocationListFetchError) {
            return try await exchange.member.importRevocationList(
                preferred, of: fingerprint, from: source, additions: additions, into: exchange.destination,
                by: exchange.actor)
        } catch .refused(let refusal) {
            throw Problem(refusal)
        } catch .notCommitted(let error) {
            throw Problem(error)
        } catch {
            throw .unavailable(.busy, "\(error)")
        }
    }

    /// For a request about several CAs, whose errors and warnings must say which one they concern.
    func store(_ file: RevocationListFile, of fingerprint: String, label: String) async throws(Problem)
        -> [AuthorityWarning]
    {
        var preferred: RevocationListFile = file
        preferred.prefersAuthorities = needsListForAuthorities(in: file, of: fingerprint)
        do throws(Problem) {
            let warnings: [String] = try await store(preferred, of: fingerprint).warnings
            return warnings.map { AuthorityWarning("CA \(label): \($0)") }
        } catch {
            throw error.status == .badRequest ? .badRequest("CA \(label): \(error.message)") : error
        }
    }

    /// Of a root's two CRLs, the one for end entities would leave the CAs below it unchecked.
    private func needsListForAuthorities(in file: RevocationListFile, of fingerprint: String) -> Bool {
        let now: Int64 = exchange.member.time.roughSeconds
        guard exchange.newestView.tokens.applying(additions, at: now).awaitsListForAuthorities(fingerprint) else {
            return false
        }
        return (try? file.ofOneKind(preferringAuthorities: true).check(at: now)) != nil
    }

    /// A large CRL takes too long to read on a request loop.
    private func offLoop<Value: Sendable>(_ read: @escaping @Sendable () throws -> Value) async throws(Problem) -> Value
    {
        do {
            return try await exchange.workspace.loop.runLong(read)
        } catch let refusal as RevocationListRefusal {
            throw Problem(refusal)
        } catch let error as RevocationListError {
            throw Problem(RevocationListRefusal.unfit(error))
        } catch {
            throw .unavailable(.busy, "this member is parsing too many uploads; try again")
        }
    }
}

extension Problem {
    fileprivate init(_ refusal: RevocationListRefusal) {
        self = .badRequest("the CRL was rejected: \(refusal)")
        if case .conflict(.lowerNumber) = refusal {
            code = ErrorCode(rawValue: RefusalCode.revocationListOlder.rawValue)
        }
    }
}

extension RevocationListBundle {
    private static let namedMax: Int = 8

    /// Why the CRLs with the name of a known CA cannot be used, as clauses.
    var failures: [String] {
        remainders.filter { !isForeign($0) }.prefix(Self.namedMax).map {
            "the CRL of \($0.issuer.label) was rejected: \($0.error)"
        }
    }

    /// A file for other software may have the CRLs of CAs that the cluster does not trust.
    var notes: [AuthorityWarning] {
        guard !foreignIssuers.isEmpty else { return [] }
        return [
            AuthorityWarning("A CRL of \(foreignIssuers) was skipped, because no trusted CA signed it.", isNote: true)
        ]
    }

    fileprivate var foreignIssuers: String {
        let labels: [String] = Set(remainders.filter(isForeign).map(\.issuer.label)).sorted()
        let more: String = labels.count > Self.namedMax ? " and \(labels.count - Self.namedMax) more" : ""
        return labels.prefix(Self.namedMax).joined(separator: ", ") + more
    }

    /// Beside a valid CRL of the same name, one with a bad signature belongs to another key of that CA.
    private func isForeign(_ remainder: Remainder) -> Bool {
        let hasValidNamesake: Bool = parts.contains { remainder.issuer.isSubject(of: $0.issuer) }
        return remainder.error == .wrongIssuer || (remainder.error == .badSignature && hasValidNamesake)
    }
}

extension ClaimedIssuer {
    var label: String { commonName.map { "\"\(PrintableText.of($0))\"" } ?? "an unnamed CA" }
}
