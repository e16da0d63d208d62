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

    static let schema: Schema = .component(
        "Authority", "A trusted client CA.",
        [
            .required("fingerprint", .string), .required("certificate", .string), .required("name", .string),
            .required("type", .values(["client", "metrics"])),
            .required("restricted", .boolean), .required("projects", .strings), .required("description", .string),
            .required("crl_overdue", .values(["refuse", "warn"])),
            .required("crl", .nullable(RevocationListRecord.schema)),
            .required("crl_url", .nullable(.string)), .required("crl_refresh_seconds", .integer),
            .required("crl_fetch", .nullable(RevocationListAttempt.schema)),
            .required("revoked", .boolean, "Whether the CA's own certificate has been revoked."),
        ])

    var json: JSON {
        .object([
            "fingerprint": .string(record.fingerprint), "certificate": .string(PEM.encode(label: "CERTIFICATE", record.certificate)),
            "name": .string(record.name), "type": .string(record.type.rawValue), "restricted": .bool(record.isRestricted),
            "projects": .strings(record.projects), "description": .string(record.summary),
            "crl_overdue": .string(record.overdue.rawValue), "crl": list?.json ?? .null,
            "crl_url": record.listURL.map(JSON.string) ?? .null,
            "crl_refresh_seconds": .integer(record.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault),
            "crl_fetch": attempt.map { $0.json(member: member) } ?? .null,
            "revoked": .bool(isRevoked),
        ])
    }
}

extension RevocationListAttempt {
    fileprivate static let schema: Schema = .component(
        "CRLFetchStatus", "One member's attempts to fetch a CRL.",
        [
            .required("member", .string), .required("attempted_at", .nullable(.time)), .required("succeeded_at", .nullable(.time)),
            .required("error", .nullable(.string)), .required("failures", .integer), .required("next_at", .nullable(.time)),
        ])

    fileprivate func json(member: String) -> JSON {
        func time(_ seconds: Int64?) -> JSON { seconds.map { .string(RFC3339.text($0)) } ?? .null }
        return .object([
            "member": .string(member), "attempted_at": time(attemptedAt), "succeeded_at": time(succeededAt),
            "error": error.map(JSON.string) ?? .null, "failures": .integer(Int64(failures)), "next_at": time(nextAt),
        ])
    }
}

extension RevocationListRecord {
    static let schema: Schema = .component(
        "CRL", "A certificate revocation list.",
        [
            .required("number", .nullable(.string), "The CRL number in hexadecimal."),
            .required("this_update", .time), .required("next_update", .time), .required("entries", .integer), .required("sha256", .string),
            .optional("imported_at", .time, "Absent for the CRL of the cluster CA."),
            .optional("imported_by", .string),
            .optional("authority", .nullable(.string), "In the list of all CRLs: the fingerprint of the CA, or null for the cluster CA."),
            .optional("issuer", .string, "In the list of all CRLs: the name of the CA."),
            .optional("new", .boolean, "After a fetch: whether the CRL changed."),
        ])

    var json: JSON {
        .object([
            "number": contents.number.map { .string($0) } ?? .null, "this_update": .string(RFC3339.text(contents.thisUpdateAt)),
            "next_update": .string(RFC3339.text(contents.nextUpdateAt)), "entries": .integer(contents.count),
            "sha256": .string(Hex.encode(contents.hash)), "imported_at": .string(RFC3339.text(changedAt)),
            "imported_by": .string(createdBy),
        ])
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
