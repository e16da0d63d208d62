import Bodies
import Cluster
import HTTPTypes
import HashTreeCollections
import Tokens
import TrustStore

extension Answer {
    /// Adds a `Notice` if the condition holds. The text must contain no user input.
    func noting(_ notice: String, if condition: Bool = true) -> Answer {
        guard condition else { return self }
        // The last value of a header replaces the earlier ones.
        let earlier: String? = fields.last { $0.name == .notice }?.value
        return with(.notice, earlier.map { "\($0) \(notice)" } ?? notice)
    }

    /// Adds a notice if the trust store entry with this fingerprint is blocked.
    func notingRejection(ofCertificate fingerprint: String, _ exchange: Exchange) -> Answer {
        let entry: TrustedCertificateRecord? = exchange.newestView.state.certificates[fingerprint]
        let standing = entry.map { exchange.newestView.tokens.standing(of: $0, at: exchange.member.time.roughSeconds) }
        return noting(Notice.rejectedCertificate, if: standing?.obstacle != nil)
    }

    /// Adds a notice that explains what the removal of an unexpired certificate of the cluster CA means for other software.
    func notingRemoval(of record: TrustedCertificateRecord, _ exchange: Exchange) -> Answer {
        let state: TrustState = exchange.newestView.state
        let now: Int64 = exchange.member.time.roughSeconds
        guard let issued = state.issuedCertificates[record.fingerprint], issued.expiresAt >= now else { return self }
        if let delay: String = ClusterListDelay.warning(in: state, at: now) { return noting(delay) }
        return noting(Notice.removedIssuedCertificate)
    }
}

extension HTTPField.Name {
    fileprivate static let notice: Self = Self(Notice.headerName)!
}
