internal import HashTreeCollections
internal import JOSE
internal import TrustStore

extension TokenView {
    /// The role through which a token was issued, or whose certificate obtained it.
    package func originRoleID(of token: VerifiedToken) -> String? {
        guard token.method == .cluster else { return nil }
        return token.roles?.issuedThrough ?? token.client.flatMap { state.certificateEntry(presented: $0) }?.roleID
    }
}
