import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Health
import Intake
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// An authority as programs see it, with the CRL held of it.
struct AuthorityDescription {
    let status: AuthorityStatus
    let certificate: Certificate?
    /// The member asked, and what it knows of its own attempts to fetch the CRL.
    let member: String
    let attempt: RevocationListAttempt?

    var record: AuthorityRecord { status.record }
    var list: RevocationListRecord? { status.list }
    var url: String { "/1.0/authorities/\(record.fingerprint)" }

    var json: JSON { body.json }

    var body: Body<AuthorityFields> {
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
            $0.crlFetch = fetch
            $0.revoked = status.standing == .revoked
            $0.status = CertificateStatus(status.standing).rawValue
            $0.expiresAt = status.expiresAt
            $0.acceptsClients = status.acceptsClients
            $0.acceptedUntil = status.acceptedUntil
            $0.crlStatus = status.listState.rawValue
            $0.siblings = status.siblings
            $0.problems = status.problems.map(\.body)
            $0.crlCA = record.listServerAuthorities?.map { PEM.encode(label: "CERTIFICATE", $0) }.joined()
            if let certificate { $0.details = Body(describing: certificate) }
        }
    }

    /// This member's own attempts, unless another member has had a different result since.
    private var fetch: Body<CRLFetchStatusFields>? {
        if let attempt, attempt.error == status.fetchFailure?.error { return attempt.body(member: member) }
        guard let failure: RevocationListFetchFailure = status.fetchFailure else { return nil }
        return Body {
            $0.member = failure.member
            $0.attemptedAt = failure.since
            $0.succeededAt = nil
            $0.error = failure.error
            $0.failures = 1
            $0.nextAt = attempt?.nextAt
        }
    }
}

extension AuthorityProblem {
    var outcome: Finding.Outcome { kind.isFailure ? .failure : .warning }

    fileprivate var body: Body<AuthorityProblemFields> {
        Body {
            $0.kind = kind.rawValue
            $0.outcome = outcome.rawValue
            $0.detail = detail
            $0.advice = advice
        }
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
    /// For a list with the CRLs of several CAs.
    func body(of authority: AuthorityRecord) -> Body<CRLFields> {
        var labeled: Body<CRLFields> = body
        labeled.authority = authority.fingerprint
        labeled.issuer = authority.name
        return labeled
    }

    var body: Body<CRLFields> {
        Body {
            $0.number = contents.number
            $0.thisUpdate = contents.thisUpdateAt
            $0.nextUpdate = crls.map(\.nextUpdateAt).min() ?? contents.nextUpdateAt
            $0.entries = contents.count - keptCount
            $0.sha256 = Hex.encode(contents.hash)
            $0.importedAt = changedAt
            $0.importedBy = createdBy
            $0.storedWith = authority
            $0.delta = contents.delta?.body
            if keptCount > 0 { $0.keptEntries = keptCount }
        }
    }
}

extension RevocationListDelta {
    fileprivate var body: Body<DeltaCRLFields> {
        Body {
            $0.number = number
            $0.thisUpdate = thisUpdateAt
            $0.nextUpdate = nextUpdateAt
            $0.sha256 = Hex.encode(hash)
        }
    }
}

/// Finds the trusted CAs that a request lists or names.
struct AuthorityLookup {
    let exchange: Exchange

    var authorities: [AuthorityDescription] {
        exchange.state.authorities.values.sorted { $0.fingerprint < $1.fingerprint }.map(describe)
    }

    func describe(_ record: AuthorityRecord) -> AuthorityDescription { describe(record, in: exchange.view.tokens) }

    func describe(_ record: AuthorityRecord, in view: TokenView) -> AuthorityDescription {
        let member: Member = exchange.member
        let status = AuthorityStatus(of: record, in: view, at: member.time.roughSeconds)
        return AuthorityDescription(
            status: status, certificate: view.certificate(ofAuthority: record.fingerprint), member: member.name, attempt: status.source.flatMap { member.revocationListAttempt(of: $0.fingerprint) })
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
