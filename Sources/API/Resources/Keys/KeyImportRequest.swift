import Bodies
import Crypto
import Intake
import JOSE
import Notation
import Tokens
import TrustStore

/// The body of `POST /1.0/keys/import`. Nothing of it is ever repeated in an answer or a log.
struct KeyImportRequest: Sendable {
    /// What becomes of it: a secret that kid-less tokens are tried with, or a key of the cluster's own kind.
    enum Key: Sendable {
        case secret(SecretBytes, ImportedKeyOrigin)
        case signing(JWSSigningKey)
    }

    private enum Material: Sendable {
        case secret(SecretBytes, ImportedKeyOrigin)
        case jwk(JSON)
        case pem(String, kid: String?)
    }

    let name: String?
    let administers: Bool?
    let activateIn: Int64?
    private let algorithm: JWSAlgorithm?
    private let material: Material

    init(_ body: Body<KeyImportFields>) throws(Problem) {
        let allowed = ["jwk": ["jwk", "algorithm", "activate_in", "name", "admin"], "pem": ["pem", "algorithm", "kid", "activate_in"]][body.kind] ?? ["private_key", "name", "admin"]
        for field in body.object.members where field.name != "kind" && field.value != .null && !allowed.contains(field.name) {
            throw .field(field.name, "is not allowed with kind \(body.kind)")
        }
        (name, activateIn) = (body.name, body.activateIn)
        administers = body.admin
        algorithm = body.algorithm.flatMap(SigningKeyAlgorithm.init)
        switch body.kind {
        case "jwk": material = .jwk(.object(try Self.jwk(body)))
        case "pem":
            guard let pem = body.pem else { throw body.problem(\.pem, "is required") }
            material = .pem(pem, kid: body.kid)
        default: material = .secret(try Self.secret(body), body.kind == "forest" ? .forest : .lotus)
        }
    }

    private static func secret(_ body: Body<KeyImportFields>) throws(Problem) -> SecretBytes {
        guard let text = body.privateKey else { throw body.problem(\.privateKey, "is required") }
        guard let bytes = Base64.decode(text), bytes.count <= KeyImportFields.secretBytesMax else {
            throw body.problem(\.privateKey, "must be at most \(KeyImportFields.secretBytesMax) bytes in base64")
        }
        guard bytes.count >= HMAC(.sha256).byteCount else {
            throw body.problem(\.privateKey, "must be at least \(HMAC(.sha256).byteCount) bytes long, because anyone who sees a token could brute-force a shorter secret")
        }
        return SecretBytes(bytes)
    }

    private static func jwk(_ body: Body<KeyImportFields>) throws(Problem) -> JSONObject {
        guard let jwk = body.jwk else { throw body.problem(\.jwk, "is required") }
        do throws(KeySetFile.Flaw) {
            return try KeySetFile.key(.object(jwk))
        } catch {
            throw body.problem(\.jwk, ": \(error)")
        }
    }

    /// Takes a while for RSA.
    func key() throws(Problem) -> Key {
        switch material {
        case .secret(let secret, let origin): return .secret(secret, origin)
        case .jwk(let json):
            let key: JWSSigningKey
            do throws(JWKError) {
                key = try JWSSigningKey(importing: json, algorithm: algorithm)
            } catch {
                throw .badRequest("field \"jwk\": \(error)")
            }
            return try key.algorithm.isSymmetric && json["kid"] == nil ? secret(key) : signing(key)
        case .pem(let text, let kid):
            return try signing(try Self.signingKey(pem: text, algorithm, kid: kid))
        }
    }

    /// A symmetric key whose tokens name no key.
    private func secret(_ key: JWSSigningKey) throws(Problem) -> Key {
        guard key.algorithm == .hs256, activateIn == nil else {
            throw .badRequest("field \"jwk\": a key without a kid must be an HS256 secret, and is used only to verify tokens; add a kid to import it as a signing key")
        }
        return .secret(key.secret(), .jwk)
    }

    private func signing(_ key: JWSSigningKey) throws(Problem) -> Key {
        guard name == nil else { throw .field("name", "is not allowed for a signing key, which is identified by its kid") }
        guard administers == nil else { throw .field("admin", "is not allowed for a signing key, whose holder can sign any token") }
        return .signing(key)
    }

    private static func signingKey(pem text: String, _ algorithm: JWSAlgorithm?, kid: String?) throws(Problem) -> JWSSigningKey {
        let key: PrivateKey
        do throws(KeyFile.Flaw) {
            key = try KeyFile.key(sent: text)
        } catch {
            throw .badRequest("field \"pem\": \(error); provide one unencrypted private key (decrypt it with openssl pkey -in FILE)")
        }
        do throws(JWKError) {
            return try JWSSigningKey(importing: key, algorithm: algorithm, keyID: kid)
        } catch {
            throw .badRequest("field \"pem\": \(error)")
        }
    }
}
