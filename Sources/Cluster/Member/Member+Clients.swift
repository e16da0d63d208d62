import Crypto
import EventLoop
import HashTreeCollections
import Notation
package import Raft
package import Tokens
package import TrustStore

/// A client's ID and secret, as returned to the caller. The secret is not stored anywhere.
package struct ClientGrant: Sendable {
    package let id: String
    package let secret: String
}

extension Member {
    /// Authenticates a client by its secret. As with certificates, a stale member rejects the client, because it may
    /// have missed a revocation.
    package func authenticate(client id: String, secret: String, in view: MemberView) throws(RejectionReason)
        -> OAuthClientRecord
    {
        guard freshness(of: view).isFresh else { throw .memberStale }
        guard let now = time.seconds else { throw .clockUnsure }
        let hash = ClientSecretHash.of(secret)
        guard let record = view.state.oauthClient(withSubject: id),
            record.secretHashes(at: now).contains(where: { constantTimeEqual($0, hash) })
        else { throw .unknownClient }
        guard view.state.isWithinItsRole(record) else { throw .roleChanged }
        uses.record(client: record.id, secretHash: hash, in: view.tokens, now: now)
        return record
    }

    package func createClient(
        _ client: NewOAuthClient, into destination: ChangeDestination, by actor: TrustStore.Actor,
        requestID: RequestID? = nil
    ) async throws(ProposeError) -> ClientGrant {
        let grant = ClientGrant(
            id: OAuthClientID.of(random: Hex.encode(SecureRandom.bytes(OAuthClientID.randomByteCount))),
            secret: ClientSecret.make())
        var new = client
        new.id = grant.id
        new.secretHash = ClientSecretHash.of(grant.secret)
        let committed = try await destination.commit(new, by: actor, requestID: requestID)
        // On a retry, the first request has already been applied, and its secret cannot be recovered.
        guard committed.result.id == grant.id else {
            throw .refused(
                CommandRefusal(
                    .requestReused,
                    "an earlier attempt of this request generated a secret, which cannot be shown again; rotate the secret of the client \(client.chosenID ?? committed.result.id)"
                ))
        }
        return ClientGrant(id: client.chosenID ?? grant.id, secret: grant.secret)
    }

    /// - Parameter overlapSeconds: How long the previous secret remains valid.
    package func rotateSecret(
        ofClient id: String, overlapSeconds: Int64, expectedVersion: LogIndex? = nil, by actor: TrustStore.Actor,
        requestID: RequestID? = nil
    ) async throws(ProposeError) -> ClientGrant {
        let grant = ClientGrant(id: view.state.oauthClients[id]?.subject ?? id, secret: ClientSecret.make())
        let hash = ClientSecretHash.of(grant.secret)
        var change = ChangeOAuthClient(id: id, secret: .init(hash: hash, formerSeconds: overlapSeconds))
        change.expectedVersion = expectedVersion
        _ = try await propose(change, by: actor, requestID: requestID)
        guard view.state.oauthClients[id]?.secretHash == hash else { throw .refused(ClientSecret.isGone) }
        return grant
    }
}
