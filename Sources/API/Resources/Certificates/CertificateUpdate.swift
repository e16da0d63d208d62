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

    /// An entry of the store; a member's certificate is none.
    func entryOfPath() async throws(Problem) -> TrustedCertificateRecord {
        switch try await CertificateLookup(exchange: exchange).certificateOfPath().owner {
        case .entry(let record): return record
        case .member(let member):
            throw .badRequest(
                "This certificate belongs to the member \(member.name) and cannot be changed through the trust store; use `credence cluster`"
            )
        }
    }

    /// - Parameter isWhole: PUT, where what is absent becomes empty.
    func changeCertificate(_ request: Body<CertificateChangeFields>, isWhole: Bool) async throws(Problem) -> Answer {
        let body = CertificateBody(request.entry)
        let record = try await entryOfPath()
        var version = try exchange.expectedVersion(of: record.version)
        if body.type ?? (isWhole ? "" : record.type.rawValue) != record.type.rawValue {
            throw .badRequest("The certificate type cannot be changed")
        }
        let replacement = try body.parsedCertificate(at: exchange.member.time.roughSeconds).map {
            exchange.view.tokens.replacement(of: record, by: $0, isRenewal: isOwn(record))
        }
        var change = ChangeCertificate(
            fingerprint: record.fingerprint, name: body.name, summary: body.summary ?? (isWhole ? "" : nil),
            isRestricted: body.isRestricted ?? (isWhole ? false : nil), projects: body.projects ?? (isWhole ? [] : nil),
            replacement: replacement)
        // An unchanged value is dropped where it would be refused. Elsewhere it is kept, because this view may be behind.
        let maySetRenewable = exchange.caller.holds(.admin) && exchange.state.supports(.certificateRenewal)
        if maySetRenewable || request.renewable != record.isRenewable { change.isRenewable = request.renewable }
        if !exchange.caller.holds(.admin) {
            try CertificateRenewal(exchange: exchange).checkSelfRenewal(
                change, of: record, proof: request.certificateRequest?.unlessEmpty)
            // What was judged here must be what is changed there.
            guard version == nil || version == record.version else {
                throw Problem(
                    .preconditionFailed, "ETag doesn't match: \(record.version.rawValue) vs \(version?.rawValue ?? 0)")
            }
            version = record.version
        }
        var conditional = change
        conditional.expectedVersion = version
        let isReplaced = replacement.map { $0.fingerprint != record.fingerprint } ?? false
        if isReplaced { try await keepRevoked(record) }
        try await exchange.propose(
            inOrder: (isReplaced ? exchange.view.tokens.precaution(for: record, expecting: version) : []) + [
                conditional
            ])
        var answer = Answer.sync(.object([:]))
        if isReplaced { answer = answer.notingRemoval(of: record, exchange) }
        let setsAccess: Bool = change.isRestricted != nil || change.projects != nil || isReplaced
        guard setsAccess else { return answer }
        return answer.notingAccess(ofCertificate: replacement?.fingerprint ?? record.fingerprint, exchange)
    }

    /// A replacement drops the entry's history, through which one revocation covers all of its certificates.
    private func keepRevoked(_ record: TrustedCertificateRecord) async throws(Problem) {
        guard let history = record.history, exchange.view.tokens.isRevoked(record) else { return }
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
