import Crypto
import EventLoop
import JOSE
import Tokens
import TrustStore

/// Generates signing keys and encrypts them for the log. It does not propose them.
struct SigningKeyFactory {
    private let shared: SharedMemberState

    init(_ shared: SharedMemberState) { self.shared = shared }

    /// - Parameter seconds: The minimum delay before the key may be activated, or nil for no delay. The key starts as
    ///   pending in either case.
    func generate(_ algorithm: JWSAlgorithm, activateIn seconds: Int64?) async throws(ProposeError) -> NewSigningKey {
        let key: JWSSigningKey
        do {
            // Generating an RSA key takes longer than a loop may be blocked.
            key = try await shared.loop.runBlocking { try JWSSigningKey.generate(algorithm) }
        } catch {
            throw .keyUnavailable("cannot generate a signing key: \(error)")
        }
        return try encrypt(key, activateIn: seconds)
    }

    func encrypt(_ key: JWSSigningKey, activateIn seconds: Int64?) throws(ProposeError) -> NewSigningKey {
        do {
            let sealed = try shared.identity.custody.seal(key.secret(), for: .signingKey(kid: key.keyID))
            return NewSigningKey(
                kid: key.keyID, algorithm: key.algorithm, publicKey: key.verificationKey.publicKey?.spki,
                sealedPrivateKey: sealed, start: .pending(activateInSeconds: seconds))
        } catch {
            throw .keyUnavailable("cannot encrypt the signing key: \(error)")
        }
    }
}
