import HashTreeCollections
package import JOSE
import Raft
package import Tokens
package import TrustStore

extension Member {
    /// Stores a new API key, and returns once it works on every member.
    package func createAPIKey(
        _ request: MintRequest, secret: APIKeySecret, metadata: JSONObject?, by actor: TrustStore.Actor,
        requestID: RequestID?
    ) async throws(MintFailure) -> RecordToken {
        var request: MintRequest = request
        (request.trace, request.roleID) = (actor.trace, actor.role?.id)
        let record: RecordToken = try await afterRevocation { [request] (view, now) throws(MintError) in
            try APIKeyMinter.record(request, secret: secret, metadata: metadata, in: view.tokens, now: now)
        }
        do throws(ProposeError) {
            try await store(secret, of: record.id, with: record, by: actor, requestID: requestID)
        } catch {
            throw .log(error)
        }
        return record
    }

    /// Proposes a change that gives a key this secret, and returns once the secret works on every member.
    package func store(
        _ secret: APIKeySecret, of id: String, with change: any Change, by actor: TrustStore.Actor,
        requestID: RequestID?
    ) async throws(ProposeError) {
        try await propose(change, by: actor, requestID: requestID)
        // On a retry, the first request has already been applied, and its secret cannot be recovered.
        guard view.state.namedTokens[id]?.apiKey?.hash == secret.hash else { throw .refused(ClientSecret.isGone) }
        // Unlike a JWT, a key is unknown to a member that lacks the entry. The change is committed, so a failed wait
        // must not lose the secret.
        _ = try? await untilEverywhere(view.index)
    }
}
