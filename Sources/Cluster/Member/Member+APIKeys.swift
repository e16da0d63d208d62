import HashTreeCollections
package import JOSE
import Raft
package import Tokens
package import TrustStore

extension Member {
    /// Stores a new API key.
    package func createAPIKey(
        _ request: MintRequest, secret: APIKeySecret, metadata: JSONObject?, by actor: TrustStore.Actor,
        requestID: RequestID?
    ) async throws(MintFailure) -> RecordToken {
        var request: MintRequest = request
        request.trace = actor.trace
        request.roleID = actor.role?.id
        // `afterRevocation` supplies an up-to-date view and the cluster's time, and fails if either is unavailable.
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

    /// Proposes a change that gives a key this secret. Throws if the key has another secret afterwards.
    package func store(
        _ secret: APIKeySecret, of id: String, with change: any Change, by actor: TrustStore.Actor,
        requestID: RequestID?
    ) async throws(ProposeError) {
        try await propose(change, by: actor, requestID: requestID)
        // On a retry, the first request has already been applied, and its secret cannot be recovered.
        guard view.state.namedTokens[id]?.apiKey?.hash == secret.hash else { throw .refused(ClientSecret.isGone) }
    }
}
