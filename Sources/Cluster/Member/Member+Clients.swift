import Crypto
import EventLoop
import HashTreeCollections
import Notation
package import Tokens
package import TrustStore

/// The secret of a client as handed to whoever asked for it; it exists nowhere else.
package struct ClientGrant: Sendable {
    package let id: String
    package let secret: String
}

extension Member {
    /// Who knows a client's secret. As for a certificate, a member that may not know of its end says no.
    package func authenticate(client id: String, secret: String, in view: MemberView) throws(RejectionReason)
        -> OAuthClientRecord
    {
        guard freshness(of: view).isFresh else { throw .memberStale }
        guard let now = time.seconds else { throw .clockUnsure }
        let hash = ClientSecretHash.of(secret)
        guard OAuthClientID.isValid(id), let record = view.state.oauthClients[id],
            record.secretHashes(at: now).contains(where: { constantTimeEqual($0, hash) })
        else { throw .unknownClient }
        uses.record(client: id, secretHash: hash, in: view.tokens, now: now)
        return record
    }

    package func createClient(
        name: String, scopes: [String], by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> ClientGrant {
        let grant = ClientGrant(
            id: OAuthClientID.of(random: Hex.encode(SecureRandom.bytes(OAuthClientID.randomByteCount))),
            secret: ClientSecret.make())
        let new = NewOAuthClient(
            id: grant.id, name: name, scopes: scopes, secretHash: ClientSecretHash.of(grant.secret))
        let committed = try await propose(new, by: actor, requestID: requestID)
        // A client's retry finds its first request done, and the secret of that is gone.
        guard committed.result.id == grant.id else { throw .refused(ClientSecret.isGone) }
        return grant
    }

    /// - Parameter overlapSeconds: for how long the secret so far is good yet.
    package func rotateSecret(
        ofClient id: String, overlapSeconds: Int64, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> ClientGrant {
        let grant = ClientGrant(id: id, secret: ClientSecret.make())
        let hash = ClientSecretHash.of(grant.secret)
        let change = ChangeOAuthClient(id: id, secret: .init(hash: hash, formerSeconds: overlapSeconds))
        _ = try await propose(change, by: actor, requestID: requestID)
        guard view.state.oauthClients[id]?.secretHash == hash else { throw .refused(ClientSecret.isGone) }
        return grant
    }
}

/// What the cluster keeps of a client's secret: enough to recognise it, nothing to log in with. The secret is 256 random bits, so
/// that a hash is enough to hide it.
enum ClientSecret {
    private static let bytes = 32

    static func make() -> String { Hex.encode(SecureRandom.bytes(bytes)) }

    static let isGone = CommandRefusal(
        .requestReused,
        "a secret was already generated for this Idempotency-Key, or has been rotated since, and cannot be shown again; retry with a new Idempotency-Key"
    )
}
