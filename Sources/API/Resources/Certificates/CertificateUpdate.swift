import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// Changes an existing trust store entry.
struct CertificateUpdate {
    let exchange: Exchange

    /// The trust store entry that the path names. A member's certificate is not such an entry.
    func entryOfPath() async throws(Problem) -> TrustedCertificateRecord {
        switch try await CertificateLookup(exchange: exchange).certificateOfPath().owner {
        case .entry(let record): return record
        case .member(let member):
            throw .badRequest(
                "This certificate belongs to the member \(member.name) and cannot be changed through the trust store; use `credence cluster`"
            )
        }
    }

    /// - Parameter isWhole: True for PUT, which resets the fields that the body omits, except `restricted`.
    func changeCertificate(_ request: Body<CertificateChangeFields>, isWhole: Bool) async throws(Problem) -> Answer {
        let body = CertificateBody(request.entry)
        let record = try await entryOfPath()
        var version = try exchange.expectedVersion(of: record.version)
        let keepsType = body.type == record.type.rawValue || (body.type == nil && !isWhole)
        guard keepsType else {
            throw .badRequest("The certificate type cannot be changed")
        }
        let certificate: Certificate? = try body.parsedCertificate(at: exchange.member.time.roughSeconds)
        if let certificate, certificate.fingerprint != record.fingerprint {
            try exchange.newestView.tokens.checkHasNoRevokedAuthority(certificate)
        }
        let replacement = certificate.map {
            exchange.view.tokens.replacement(of: record, by: $0, isRenewal: isOwn(record))
        }
        var change = ChangeCertificate(
            fingerprint: record.fingerprint, name: body.name, summary: body.summary, isRestricted: body.isRestricted,
            projects: body.projects, replacement: replacement)
        if isWhole {
            change.summary = change.summary ?? ""
            change.projects = change.projects ?? []
        }
        try Restriction.check(
            isRestricted: change.isRestricted ?? record.isRestricted, projects: change.projects,
            current: record.projects)
        // An unchanged value is dropped where it would be refused. Elsewhere it is kept, because this view may be behind.
        if exchange.caller.holds(.admin) || request.renewable != record.isRenewable {
            change.isRenewable = request.renewable
        }
        // A caller that is not an administrator can only renew its own certificate.
        if !exchange.caller.holds(.admin) {
            try CertificateRenewal(exchange: exchange).checkSelfRenewal(
                change, of: record, proof: request.certificateRequest?.unlessEmpty)
            // The log must apply the change to the version that was checked here.
            guard version == nil || version == record.version else {
                throw Problem(
                    .preconditionFailed, "ETag doesn't match: \(record.version.rawValue) vs \(version?.rawValue ?? 0)")
            }
            version = record.version
        }
        change.expectedVersion = version
        let isReplaced = replacement != nil && replacement?.fingerprint != record.fingerprint
        if isReplaced { try await keepRevoked(record) }
        _ = try await exchange.propose(change)
        return answer(to: change, of: record, isReplaced: isReplaced)
    }

    /// Adds the notices about a replaced certificate and about a rejected one.
    private func answer(to change: ChangeCertificate, of record: TrustedCertificateRecord, isReplaced: Bool) -> Answer {
        var answer = Answer.sync(.object([:]))
        if isReplaced { answer = answer.notingRemoval(of: record, exchange) }
        let setsAccess: Bool = change.isRestricted != nil || change.projects != nil || isReplaced
        guard setsAccess else { return answer }
        return answer.notingRejection(ofCertificate: change.replacement?.fingerprint ?? record.fingerprint, exchange)
    }

    /// A replacement drops the entry's history, through which one revocation covers all of its certificates.
    private func keepRevoked(_ record: TrustedCertificateRecord) async throws(Problem) {
        guard let history = record.history,
            exchange.view.tokens.isRevoked(record, at: exchange.member.time.roughSeconds)
        else { return }
        for fingerprint in [record.fingerprint] + history.recentFingerprints {
            _ = try await exchange.proposeNext(
                Revoke(
                    .certificate(fingerprint: fingerprint), reason: "its revoked entry was given another certificate"))
        }
    }

    private func isOwn(_ record: TrustedCertificateRecord) -> Bool {
        if case .certificate(let own, _) = exchange.caller { own.fingerprint == record.fingerprint } else { false }
    }
}
