import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import TrustStore

/// An authority as programs see it, with the CRL held of it.
struct AuthorityDescription {
    let record: AuthorityRecord
    let list: RevocationListRecord?
    /// The member asked, and what it knows of its own attempts to fetch the CRL.
    let member: String
    let attempt: RevocationListAttempt?
    let isRevoked: Bool

    var url: String { "/1.0/authorities/\(record.fingerprint)" }

    var json: JSON {
        Body<AuthorityFields> {
            $0.fingerprint = record.fingerprint
            $0.certificate = PEM.encode(label: "CERTIFICATE", record.certificate)
            $0.name = record.name
            $0.type = record.type.rawValue
            $0.restricted = record.isRestricted
            $0.projects = record.projects
            $0.description = record.summary
            $0.crlOverdue = record.overdue.rawValue
            $0.crl = list?.body
            $0.crlURL = record.listURL
            $0.crlRefreshSeconds = record.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault
            $0.crlFetch = attempt?.body(member: member)
            $0.revoked = isRevoked
        }.json
    }
}

extension RevocationListAttempt {
    fileprivate func body(member: String) -> Body<CRLFetchStatusFields> {
        Body {
            $0.member = member
            $0.attemptedAt = attemptedAt
            $0.succeededAt = succeededAt
            $0.error = error
            $0.failures = Int64(failures)
            $0.nextAt = nextAt
        }
    }
}

extension RevocationListRecord {
    var body: Body<CRLFields> {
        Body {
            $0.number = contents.number
            $0.thisUpdate = contents.thisUpdateAt
            $0.nextUpdate = contents.nextUpdateAt
            $0.entries = contents.count
            $0.sha256 = Hex.encode(contents.hash)
            $0.importedAt = changedAt
            $0.importedBy = createdBy
        }
    }
}

/// Finds the trusted CAs that a request lists or names.
struct AuthorityLookup {
    let exchange: Exchange

    var authorities: [AuthorityDescription] {
        exchange.state.authorities.values.sorted { $0.fingerprint < $1.fingerprint }.map(describe)
    }

    func describe(_ record: AuthorityRecord) -> AuthorityDescription {
        AuthorityDescription(
            record: record, list: exchange.state.revocationList(ofAuthority: record.fingerprint), member: exchange.member.name,
            attempt: record.listURL == nil ? nil : exchange.member.revocationListAttempt(of: record.fingerprint),
            isRevoked: exchange.state.broadRevocations[RevocationTarget.name(ofCertificate: record.fingerprint)] != nil)
    }

    /// The one authority whose fingerprint begins with what the path names.
    func authorityOfPath() throws(Problem) -> AuthorityRecord {
        let text = exchange.parameter("fingerprint")
        guard let prefix = FingerprintText.digits(text) else { throw .notFound("Authority", FingerprintText.hint(for: text)) }
        let found = exchange.state.authorities.values.filter { $0.fingerprint.hasPrefix(prefix) }
        guard let first = found.first else { throw .notFound("Authority", FingerprintText.hint(for: text)) }
        guard found.count == 1 else { throw .badRequest("More than one authority matches") }
        return first
    }
}
