import HashTreeCollections
package import JOSE
import Raft
package import Tokens
package import TrustStore

/// The result of a request to create an API key.
package enum APIKeyCreation: Sendable {
    case created(RecordToken)
    /// An earlier request with the same ID has created this key. Its secret cannot be recovered.
    case repeated(id: String)
}

extension Member {
    /// Stores a new API key.
    package func createAPIKey(
        _ request: MintRequest, secret: APIKeySecret, metadata: JSONObject?, expiresAt: Int64? = nil,
        by actor: TrustStore.Actor,
        requestID: RequestID?
    ) async throws(MintFailure) -> APIKeyCreation {
        var request: MintRequest = request
        request.trace = actor.trace
        request.roleID = actor.role?.id
        // `afterRevocation` supplies an up-to-date view and the cluster's time, and fails if either is unavailable.
        let record: RecordToken = try await afterRevocation { [request] (view, now) throws(MintError) in
            try APIKeyMinter.record(
                request, secret: secret, metadata: metadata, expiresAt: expiresAt, in: view.tokens, now: now)
        }
        do throws(ProposeError) {
            let id: String = try await propose(record, by: actor, requestID: requestID).result.id
            return id == record.id ? .created(record) : .repeated(id: id)
        } catch {
            throw .log(error)
        }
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
