internal import HashTreeCollections
internal import TrustStore

/// What is known about the sign-in that a refreshed ID token continues.
///
/// A provider renews ID tokens without the user, and `auth_time` is optional. A refreshed token can therefore look newer than a revocation
/// that was meant to end the sign-in. The history can only cause a rejection, so it needs no proof.
package struct SignInHistory: Sendable, Equatable {
    /// When the user signed in, in Unix seconds of the provider's clock.
    package let startedAt: Int64
    /// Revoking any of these IDs ends the sign-in.
    package let tokenIDs: [String]

    package init(startedAt: Int64, tokenIDs: [String]) {
        self.startedAt = startedAt
        self.tokenIDs = tokenIDs
    }

    /// Whether the sign-in was revoked by one of its IDs, or by a revocation of the subject, the issuer or all tokens
    /// that covers its start.
    ///
    /// - Parameter token: the refreshed ID token.
    package func isRevoked(renewedBy token: VerifiedToken, in view: TokenView) -> Bool {
        let state = view.state
        if tokenIDs.contains(where: { state.revokedTokens.contains($0) }) { return true }
        let names = [token.subjectRevocationName, token.issuerRevocationName, RevocationTarget.nameOfEverything]
        return names.contains { name in
            guard let before = name.flatMap({ state.broadRevocations[$0]?.target.before }) else { return false }
            return startedAt <= before
        }
    }

    /// Dates a new token from the start of the sign-in, so that a revocation that this member has not seen yet also rejects it.
    package func backdate(_ request: inout MintRequest) {
        let earliest = min(request.client?.parentIssuedAt ?? startedAt, startedAt)
        request.client?.parentIssuedAt = earliest
    }
}
