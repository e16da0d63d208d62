import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// Signing keys, and the imported secrets beside them. Private parts are returned by none of these.
enum KeyEndpoints {
    static let all: [Endpoint] = [
        .get("/1.0/keys", EndpointDocument(
            id: "listKeys", tag: .keys, result: .array(schema),
            summary: "List signing keys, oldest first, followed by imported keys")) {
            (exchange) throws(Problem) in
            let keys = exchange.state.signingKeys.values.sorted { ($0.createdAt, $0.kid) < ($1.createdAt, $1.kid) }
            let imported = exchange.state.importedKeys.values.sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
            let usual = TokenMinter.defaultKeyID(in: exchange.view.tokens, at: exchange.member.time.roughSeconds)
            return .sync(.array(keys.map { json($0, isDefault: $0.kid == usual) } + imported.map(json)))
        },
        .get("/1.0/keys/{id}", EndpointDocument(
            id: "getKey", tag: .keys, result: schema,
            summary: "Get a key. For a key pair, the response includes the public key as jwk and pem")) {
            (exchange) throws(Problem) in
            let id = exchange.parameter("id")
            if let key = exchange.state.importedKeys[id] { return .sync(json(key)) }
            guard let key = exchange.state.signingKeys[id] else { throw .notFound("no such key") }
            return .sync(withPublicHalf(key))
        },
        .post("/1.0/keys", creation, reading: KeyRequest.init) {
            (exchange, request) async throws(Problem) in
            let key = try await SigningKeyCreation(exchange: exchange).createSigningKey(request)
            return .created(json(key), location: "/1.0/keys/\(key.kid)")
        },
        .post("/1.0/keys/{id}/retire", retirement, reading: RetireRequest.init) {
            (exchange, request) async throws(Problem) in
            let kid = exchange.parameter("id")
            if exchange.state.importedKeys[kid] != nil {
                throw .conflict("an imported key only verifies tokens, so it cannot be retired; delete it to reject its tokens")
            }
            guard let key = exchange.state.signingKeys[kid] else { throw .notFound("no such signing key") }
            let seconds = request.retireIn ?? key.tokenSecondsMax
            _ = try await exchange.propose(RetireSigningKey(kid: kid, retiringSeconds: seconds))
            let record = exchange.member.view.tokens.state.signingKeys[kid]
            return .sync(record.map(json) ?? .object([:]))
        },
        .delete("/1.0/keys/{id}", removal) { (exchange) async throws(Problem) in
            let isForced = try exchange.query.value("force") == "true"
            if let key = exchange.state.importedKeys[exchange.parameter("id")] {
                guard isForced else { throw .conflict(consequences(of: key)) }
                _ = try await exchange.propose(RemoveImportedKey(id: key.id))
                return .sync(.object([:]))
            }
            guard let key = exchange.state.signingKeys[exchange.parameter("id")] else { throw .notFound("no such key") }
            guard key.state == .retired || isForced else { throw .conflict(consequences(of: key, in: exchange.state)) }
            if key.state != .retired { _ = try await exchange.propose(RetireSigningKey(kid: key.kid, retiringSeconds: 0)) }
            _ = try await exchange.proposeNext(RemoveSigningKey(kid: key.kid))
            return .sync(.object([:]))
        },
    ]

    private static let removal = EndpointDocument(
        id: "deleteKey", tag: .keys, result: .empty,
        summary: "Delete a retired key. With force=true, delete any key, including an imported one, and immediately reject all tokens that it signed",
        query: [EndpointDocument.Parameter(name: "force", schema: .values(["true", "false"]), summary: "Set to true to delete a key that still signs or verifies tokens.")],
        statuses: [200, 409])

    private static func consequences(of key: SigningKeyRecord, in state: TrustState) -> String {
        let others = state.signingKeys.values.contains { $0.kid != key.kid && $0.state == .active && $0.algorithm == key.algorithm }
        let signing = key.state == .active && !others ? ", and no key would be left to sign with \(key.algorithm.rawValue)" : ""
        let until = key.retireAfter.map { " until \(RFC3339.text($0))" } ?? ""
        return "the key is \(key.state.rawValue), and its tokens are accepted\(until). Deleting it would immediately invalidate them on every "
            + "member\(signing). Retire it instead, or delete it with force=true (credence key remove --force)"
    }

    private static func consequences(of key: ImportedKeyRecord) -> String {
        let whose =
            switch key.origin {
            case .forest: "of the Forest node that it was imported from"
            case .lotus: "of the Lotus node that it was imported from"
            case .jwk: "that were signed with it"
            case .cluster: "that Filecoin.AuthNew and `credence auth create-token` issued in this cluster"
            }
        return "the key verifies the tokens \(whose)\(key.name.map { " (\($0))" } ?? ""). Deleting it would immediately invalidate "
            + "them on every member. To delete it anyway, use force=true (credence key remove --force)"
    }

    private static let creation = EndpointDocument(
        id: "createKey", tag: .keys, result: schema,
        summary: "Create a signing key. It is published first, and starts signing once every member has it",
        body: [
            .required("algorithm", .string, "\(SigningKeyAlgorithm.namesText)."),
            .optional("activate_in", .integer, "Minimum delay in seconds before the key starts signing. Default: 120 when replacing a key pair, so that JWKS caches can refresh; otherwise 0."),
        ],
        statuses: [201])

    private static let retirement = EndpointDocument(
        id: "retireKey", tag: .keys, result: schema,
        summary: "Retire a signing key. It stops signing, and its tokens are accepted until retire_in has passed",
        body: [
            .optional(
                "retire_in", .integer,
                "Seconds for which the key's tokens remain valid. 0 rejects them immediately. Default: the maximum token lifetime."
            )
        ])

    static let schema: Schema = .component(
        "Key", "A signing key, or an imported secret that only verifies tokens.",
        [
            .required("id", .string), .required("algorithm", .string),
            .required("state", .string, "The stage of a signing key, or imported for an imported secret."),
            .required("created_at", .time),
            .optional("public_key", .nullable(.string), "The public key in PEM, or null for a symmetric key."),
            .optional("activate_after", .nullable(.time)), .optional("activated_at", .nullable(.time)),
            .optional("retiring_at", .nullable(.time)), .optional("retire_after", .nullable(.time)),
            .optional("retired_at", .nullable(.time)),
            .optional("default", .boolean, "In a list: whether the key signs tokens that request no algorithm."),
            .optional("jwk", PublicEndpoints.keySchema),
            .optional("pem", .string),
            .optional("origin", .string, "Present only for an imported secret, as are name and created_by."),
            .optional("name", .nullable(.string)), .optional("created_by", .string),
        ])

    private static func withPublicHalf(_ key: SigningKeyRecord) -> JSON {
        guard case .object(var object) = json(key), let spki = key.publicKey, let publicKey = try? PublicKey(spki: spki) else { return json(key) }
        object["jwk"] = (try? JWK(publicKey, algorithm: key.algorithm.jws, keyID: key.kid))?.json
        object["pem"] = .string(PEM.encode(label: "PUBLIC KEY", spki))
        return .object(object)
    }

    static func json(_ key: SigningKeyRecord) -> JSON {
        .object([
            "id": .string(key.kid), "algorithm": .string(key.algorithm.rawValue), "state": .string(key.state.rawValue),
            "public_key": key.publicKey.map { .string(PEM.encode(label: "PUBLIC KEY", $0)) } ?? .null,
            "created_at": .string(RFC3339.text(key.createdAt)),
            "activate_after": time(key.activateAfter), "activated_at": time(key.activatedAt),
            "retiring_at": time(key.retiringAt), "retire_after": time(key.retireAfter), "retired_at": time(key.retiredAt),
        ])
    }

    /// - Parameter isDefault: whether it signs what asks for no algorithm.
    private static func json(_ key: SigningKeyRecord, isDefault: Bool) -> JSON {
        guard case .object(var object) = json(key) else { return json(key) }
        object["default"] = .bool(isDefault)
        return .object(object)
    }

    static func json(_ key: ImportedKeyRecord) -> JSON {
        .object([
            "id": .string(key.id), "algorithm": .string(SigningKeyAlgorithm.hs256.rawValue), "state": "imported",
            "origin": .string(key.origin.rawValue), "name": key.name.map(JSON.string) ?? .null,
            "created_at": .string(RFC3339.text(key.createdAt)), "created_by": .string(key.createdBy),
        ])
    }

    private static func time(_ moment: Int64?) -> JSON {
        moment.map { .string(RFC3339.text($0)) } ?? .null
    }
}

struct KeyRequest {
    let algorithm: SigningKeyAlgorithm
    let activateIn: Int64?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        guard let algorithm = SigningKeyAlgorithm(rawValue: try reader.string("algorithm")) else {
            throw reader.error("algorithm", "must be one of \(SigningKeyAlgorithm.namesText)")
        }
        self.algorithm = algorithm
        activateIn = try reader.optionalInteger("activate_in", in: 0...StateLimits.secondsMax)
    }
}

struct RetireRequest {
    let retireIn: Int64?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        retireIn = try reader.optionalInteger("retire_in", in: 0...StateLimits.secondsMax)
    }
}

/// Creates a signing key and decides when it starts signing.
struct SigningKeyCreation {
    let exchange: Exchange

    /// A key that replaces another is published for a while before it signs. The first of its algorithm signs at once:
    /// nobody can have a copy of the set that misses it and did without.
    func announcement(of algorithm: SigningKeyAlgorithm) -> Int64? {
        let isReplacement = exchange.state.signingKeys.values.contains { $0.algorithm == algorithm && $0.state == .active && algorithm.hasPublicKey }
        return isReplacement ? Member.keyAnnouncementSeconds : nil
    }

    fileprivate func createSigningKey(_ request: KeyRequest) async throws(Problem) -> SigningKeyRecord {
        let requestID = try exchange.requestID
        do throws(ProposeError) {
            return try await exchange.member.createSigningKey(
                request.algorithm.jws, activateIn: request.activateIn ?? announcement(of: request.algorithm), by: exchange.actor,
                requestID: requestID)
        } catch {
            throw Problem(error)
        }
    }
}
