package import Crypto
import EventLoop
import HashTreeCollections
package import JOSE
import Notation
import Raft
import Synchronization
package import Tokens
package import TrustStore

/// Keys of other programs, and tokens as those make them.
extension Member {
    /// Seals a secret and replicates it. One that is here already is answered with its record.
    ///
    /// - Parameter administers: Nil keeps the value of a stored secret. A new secret then only verifies.
    package func importKey(
        _ secret: SecretBytes, from origin: ImportedKeyOrigin, name: String?, administers: Bool? = nil, by actor: TrustStore.Actor,
        requestID: RequestID? = nil, timeout: Duration = defaultTimeout
    ) async throws(ProposeError) -> ImportedKeyRecord {
        var key = try seal(secret, from: origin, name: name)
        let isNew: Bool = view.state.importedKeys[key.id] == nil
        key.administers = administers ?? (isNew ? false : nil)
        // Below that level, every imported secret administers the cluster.
        if administers == true, !view.state.supports(.namedAccess) { key.administers = nil }
        let committed = try await propose(key, by: actor, requestID: requestID, timeout: timeout)
        guard let record = view.state.importedKeys[committed.result.id] else {
            throw .keyUnavailable("the key was deleted during this request")
        }
        return record
    }

    /// Replicates a key pair, or a secret that tokens name, as a signing key of the cluster. It moves on like one that was made here.
    package func importSigningKey(
        _ key: JWSSigningKey, activateIn seconds: Int64?, by actor: TrustStore.Actor, requestID: RequestID? = nil,
        timeout: Duration = defaultTimeout
    ) async throws(ProposeError) -> SigningKeyRecord {
        let sealed = try SigningKeyFactory(shared).encrypt(key, activateIn: seconds)
        let committed = try await propose(sealed, by: actor, requestID: requestID, timeout: timeout)
        guard let record = view.state.signingKeys[committed.result.id] else {
            throw .keyUnavailable("the key was deleted during this request")
        }
        return record
    }

    private func seal(_ secret: SecretBytes, from origin: ImportedKeyOrigin, name: String?) throws(ProposeError) -> ImportKey {
        let custody = identity.custody
        let id = custody.importedKeyID(of: secret, in: view.state)
        do throws(CryptoError) {
            let sealed = try custody.seal(secret, for: .importedKey(id: id))
            return ImportKey(id: id, origin: origin, name: name, sealedSecret: sealed)
        } catch {
            throw .keyUnavailable("cannot encrypt the secret: \(error)")
        }
    }

    /// Makes a token as a node would. The first one makes the cluster's own key for them too.
    package func mint(
        _ request: NodeTokenRequest, by actor: TrustStore.Actor, timeout: Duration = defaultTimeout
    ) async throws(MintFailure) -> String {
        // Not before a revocation of everything has passed: a key of that time would be good for nothing, for good.
        let dead = try await afterRevocation { (view, now) throws(MintError) in try TokenMinter.deadImportedKey(in: view.tokens, now: now) }
        do throws(ProposeError) {
            if let dead { _ = try await propose(RemoveImportedKey(id: dead), by: actor, timeout: timeout) }
            try await provideOwnImportedKey(by: actor, timeout: timeout)
        } catch {
            throw .log(error)
        }
        let nonce: String = Base64URL.encode(SecureRandom.bytes(12))
        let (token, record) = try await afterRevocation { (view, now) throws(MintError) in
            let token = try TokenMinter.mint(request, trace: actor.trace, nonce: nonce, in: view.tokens, now: now)
            return (token, token.nodeTokenRecord(people: request.people))
        }
        if let record { try await put(record, by: actor, timeout: timeout) } else { try await audit(token, by: actor) }
        issuanceLog.note(token, by: actor)
        return token.token
    }

    private func put(_ record: RecordToken, by actor: TrustStore.Actor, timeout: Duration) async throws(MintFailure) {
        do throws(ProposeError) {
            _ = try await propose(record, by: actor, timeout: timeout)
        } catch {
            throw .log(error)
        }
    }

    /// A member that does not have the key would say of a good token that nobody made it, so no token leaves here before every
    /// member has it, or is so far behind that it vouches for nothing. That is waited for once.
    private func provideOwnImportedKey(by actor: TrustStore.Actor, timeout: Duration) async throws(ProposeError) {
        var key = view.state.clusterImportedKey
        if key == nil {
            key = try await importKey(
                SecretBytes(count: HMAC(.sha256).byteCount), from: .cluster, name: nil, administers: true, by: actor, timeout: timeout)
        }
        guard let key, settledImportedKey.withLock({ $0 != key.version }) else { return }
        _ = try await untilEverywhere(key.version)
        settledImportedKey.withLock { $0 = key.version }
    }
}
