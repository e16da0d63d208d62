import Cluster
import EventLoop
import HTTP
import HashTreeCollections
import SignIn
import Tokens
import TrustStore

/// Ends a console session and its renewal, in the cluster and at the identity provider.
struct ConsoleSignOut {
    let exchange: Exchange
    /// Nil if the browser sent no session token, or if the token is rejected, for example because it has expired.
    let session: VerifiedToken?
    /// Nil unless the browser sent a valid cookie with the provider's refresh token.
    let renewal: ConsoleRenewal?

    /// Returns whether the cluster stored all revocations. The browser deletes its cookies in either case.
    func perform() async throws(Problem) -> Bool {
        guard let subject = session?.subject ?? renewal?.subject else { throw .notAuthorized(.missing) }
        let actor = Actor(id: subject, method: "token", address: exchange.actor.address)
        let requestID = try exchange.requestID
        let openRenewal = unrevokedRenewal
        var isRevoked = true
        do throws(ProposeError) {
            let member = exchange.member
            let timeout = exchange.conditions.timeout
            if let openRenewal {
                try await member.propose(
                    openRenewal.revocation(now: member.time.roughSeconds), by: actor, timeout: timeout)
            }
            if let session {
                try await member.propose(revocation(of: session), by: actor, requestID: requestID, timeout: timeout)
            }
        } catch {
            isRevoked = false
        }
        if let openRenewal { await revokeAtProvider(openRenewal) }
        return isRevoked
    }

    private var unrevokedRenewal: ConsoleRenewal? {
        guard let renewal, !exchange.state.revokedTokens.contains(renewal.id) else { return nil }
        return renewal
    }

    private func revocation(of session: VerifiedToken) -> any Change {
        let isStored = exchange.state.namedTokens[session.tokenID] != nil
        if isStored { return RemoveNamedToken(id: session.tokenID, reason: nil) }
        return RevokeToken(tokenID: session.tokenID, expiresAt: session.expiresAt, reason: nil)
    }

    /// A failure is ignored. Only members can decrypt the refresh token, and they no longer use it.
    private func revokeAtProvider(_ renewal: ConsoleRenewal) async {
        _ = try? await ProviderCalls(to: renewal.provider, for: exchange).call {
            (client, document) async throws(SignInError) in
            try await client.revoke(refreshToken: renewal.refreshToken, at: document)
        }
    }
}
