import HashTreeCollections
package import Raft

extension TrustState {
    /// Whether a stored revocation was made after an entry, or a suspension at or after a time in Unix seconds.
    package func hasRevocation(after index: LogIndex, orSuspensionSince seconds: Int64) -> Bool {
        let newestToken: RevocationRecord? = revokedTokens.records(past: nil, newestFirst: true).first { _ in true }
        if let newestToken, newestToken.index > index { return true }
        if broadRevocations.values.contains(where: { $0.index > index }) { return true }
        if descendantRevocations.values.contains(where: { $0.index > index }) { return true }
        return suspensions.values.contains { record in record.holds.contains { $0.createdAt >= seconds } }
    }
}
