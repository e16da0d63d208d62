internal import HashTreeCollections
internal import JOSE
internal import TrustStore

extension TokenView {
    /// The role through which a token was issued, or whose certificate obtained it.
    package func originRoleID(of token: VerifiedToken) -> String? {
        guard token.method == .cluster else { return nil }
        return token.roles?.issuedThrough ?? token.client.flatMap { state.certificateEntry(presented: $0) }?.roleID
    }

    /// False if the token derives from a token of an OAuth client that has since lost one of the token's scopes.
    package func parentClientsGrantScopes(of token: VerifiedToken) -> Bool {
        token.lineage.clients.compactMap { state.oauthClients[$0] }.allSatisfy { client in
            token.scopes.names.allSatisfy(ScopeSet(client.scopes).permits)
        }
    }
}
