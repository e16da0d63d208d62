import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Keys of other programs, taken over so that their tokens are accepted here.
enum KeyImportEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/keys/import", document, reading: KeyImportRequest.init) {
            (exchange, request) async throws(Problem) in
            // The numbers of an RSA key are checked for longer than a request loop may stand still.
            let key = try await exchange.offLoop { try request.key() }
            switch key {
            case .secret(let secret, let origin): return try await KeyImporter(exchange: exchange).importSecret(secret, from: origin, name: request.name)
            case .signing(let key): return try await KeyImporter(exchange: exchange).importSigningKey(key, activateIn: request.activateIn)
            }
        }
    ]

    private static let document = EndpointDocument(
        id: "importKey", tag: .keys, result: KeyEndpoints.schema,
        summary: "Import a key, so that every member accepts tokens signed with it. Importing the same secret again has no effect",
        body: [
            .required("kind", .string, "Type of the key: \(KeyImportRequest.Kind.namesText)."),
            .optional(
                "private_key", .string,
                "For forest and lotus: the base64 secret of the auth-jwt-private entry in the node's keystore. Do not send any other part of the keystore."),
            .optional(
                "jwk", .object,
                "For jwk: a private or symmetric key. A symmetric key without a kid is treated as a node's secret. The kid is preserved, because tokens use it to identify their key."),
            .optional("pem", .string, "For pem: one unencrypted private key."),
            .optional("algorithm", .string, "For jwk and pem: the signing algorithm, if the key does not determine it. Required for RSA keys that do not name one."),
            .optional("kid", .string, "For pem: the kid in the key's tokens. Default: the RFC 7638 thumbprint."),
            .optional("activate_in", .integer, "For jwk and pem: minimum delay in seconds before the key starts signing, as for a new key."),
            .optional("name", .string, "For a node's secret: a display name that identifies the node."),
        ],
        statuses: [200, 201])
}

/// Imports secrets and signing keys.
private struct KeyImporter {
    let exchange: Exchange

    func importSecret(_ secret: SecretBytes, from origin: ImportedKeyOrigin, name: String?) async throws(Problem) -> Answer {
        let requestID = try exchange.requestID
        let known = Set(exchange.state.importedKeys.keys)
        let record: ImportedKeyRecord
        do throws(ProposeError) {
            record = try await exchange.member.importKey(
                secret, from: origin, name: name, by: exchange.actor, requestID: requestID, timeout: exchange.conditions.timeout)
        } catch {
            throw Problem(error)
        }
        let answer = KeyEndpoints.json(record)
        return known.contains(record.id) ? .sync(answer) : .created(answer, location: "/1.0/keys/\(record.id)")
    }

    func importSigningKey(_ key: JWSSigningKey, activateIn: Int64?) async throws(Problem) -> Answer {
        guard let algorithm = key.algorithm.signingKeyAlgorithm else { throw .field("algorithm", "is not a supported signing algorithm") }
        let requestID = try exchange.requestID
        do throws(ProposeError) {
            let record = try await exchange.member.importSigningKey(
                key, activateIn: activateIn ?? SigningKeyCreation(exchange: exchange).announcement(of: algorithm), by: exchange.actor, requestID: requestID, timeout: exchange.conditions.timeout)
            return .created(KeyEndpoints.json(record), location: "/1.0/keys/\(record.kid)")
        } catch {
            throw Problem(error)
        }
    }
}
