import Bodies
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
        .post("/1.0/keys/import", document, reading: KeyImportFields.self) {
            (exchange, body) async throws in
            let request = try KeyImportRequest(body)
            // The numbers of an RSA key are checked for longer than a request loop may stand still.
            let key = try await exchange.offLoop { try request.key() }
            switch key {
            case .secret(let secret, let origin): return try await KeyImporter(exchange: exchange).importSecret(secret, from: origin, name: request.name, administers: request.administers)
            case .signing(let key): return try await KeyImporter(exchange: exchange).importSigningKey(key, activateIn: request.activateIn).noting(Notice.administratorKey)
            }
        }
    ]

    private static let document = EndpointDocument(
        id: "importKey", tag: .keys, access: .admin, result: KeyFields.schema,
        summary: "Import a key, so that every member accepts tokens signed with it. Importing the same secret again changes only admin",
        statuses: [200, 201], effect: .added(defaultWait: .committed))
}

/// Imports secrets and signing keys.
private struct KeyImporter {
    let exchange: Exchange

    func importSecret(_ secret: SecretBytes, from origin: ImportedKeyOrigin, name: String?, administers: Bool?) async throws -> Answer {
        let requestID = try exchange.requestID
        // Whether the secret is new decides its access, so this member must know of every removal.
        let known = Set(try await exchange.latestView().state.importedKeys.keys)
        let record: ImportedKeyRecord = try await exchange.member.importKey(
            secret, from: origin, name: name, administers: administers, by: exchange.actor, requestID: requestID, timeout: exchange.conditions.timeout)
        let answer = KeyEndpoints.json(record)
        return known.contains(record.id) ? .sync(answer) : .created(answer, location: "/1.0/keys/\(record.id)")
    }

    func importSigningKey(_ key: JWSSigningKey, activateIn: Int64?) async throws -> Answer {
        let requestID = try exchange.requestID
        let record = try await exchange.member.importSigningKey(
            key, activateIn: activateIn ?? SigningKeyCreation(exchange: exchange).announcement(of: key.algorithm), by: exchange.actor, requestID: requestID, timeout: exchange.conditions.timeout)
        return .created(KeyEndpoints.json(record), location: "/1.0/keys/\(record.kid)")
    }
}
