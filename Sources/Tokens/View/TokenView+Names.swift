internal import HashTreeCollections
package import Raft
internal import TrustStore

/// The URLs that clients use to identify the cluster and to fetch its public documents.
extension TokenView {
    /// The base URL of the JWKS and the status lists. It is normally the issuer URL. If that is still the first
    /// member's address and no member has that address, the address of `member` is used.
    package func documentsURL(at member: MemberID) -> String? {
        guard let cluster = state.cluster else { return nil }
        // `foundingIssuer` is nil until the issuer URL is changed.
        guard cluster.foundingIssuer == nil, !isOwnAddress(cluster.issuer) else { return cluster.issuer }
        return state.members[member]?.addresses.first.map { "https://\($0)" } ?? cluster.issuer
    }

    /// Whether an audience identifies this cluster. It may be the issuer URL, a previous issuer URL or a member's
    /// address, with or without `path`.
    func isOwnName(_ audience: String, path: String) -> Bool {
        let baseURL = audience.hasSuffix(path) ? String(audience.dropLast(path.count)) : audience
        return TokenRules.isIssued(by: state.cluster, baseURL) || isOwnAddress(baseURL)
    }
}
