internal import HashTreeCollections
internal import JOSE
internal import TrustStore

extension TokenView {
    /// The role through which a token was issued, or whose certificate obtained it.
    /// Nil if no role was involved, or if the cluster did not issue the token.
    package func originRoleID(of token: VerifiedToken) -> String? {
        guard token.method == .cluster else { return nil }
        if let roleID: String = token.roles?.issuedThrough { return roleID }
        guard let client: String = token.client else { return nil }
        return state.certificateEntry(presented: client)?.roleID
    }
}
