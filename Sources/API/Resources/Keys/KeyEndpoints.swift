import Bodies
import Cluster
import Crypto
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// Signing keys, and the imported secrets beside them. Private parts are returned by none of these.
enum KeyEndpoints {
    static let all: [Endpoint] = [
        .get("/1.0/keys", EndpointDocument(
            id: "listKeys", tag: .keys, access: .read, result: .array(KeyFields.schema),
            summary: "List signing keys, oldest first, followed by imported keys", query: EndpointDocument.Parameter.pageOfShortList)) {
            (exchange) throws(Problem) in
            let keys = exchange.state.signingKeys.values.sorted { ($0.createdAt, $0.kid) < ($1.createdAt, $1.kid) }
            let imported = exchange.state.importedKeys.values.sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
            let usual = TokenMinter.defaultKeyID(in: exchange.view.tokens, at: exchange.member.time.roughSeconds)
            let all: [JSON] = keys.map { json($0, isDefault: $0.kid == usual) } + imported.map(json)
            return .sync(.array(try Page.ofShort(all, exchange.query) { $0["id"]?.stringValue ?? "" }))
        },
        .get("/1.0/keys/{id}", EndpointDocument(
            id: "getKey", tag: .keys, access: .read, result: KeyFields.schema,
            summary: "Get a key. For a key pair, the response includes the public key as jwk and pem")) {
            (exchange) throws(Problem) in
            let id = exchange.parameter("id")
            if let key = exchange.state.importedKeys[id] { return Answer.sync(json(key)).with(.eTag, EntityTag.of(json(key))) }
            guard let key = exchange.state.signingKeys[id] else { throw .notFound("no such key") }
            return Answer.sync(withPublicHalf(key)).with(.eTag, EntityTag.of(json(key)))
        },
        .post("/1.0/keys", creation, reading: NewKeyFields.self) {
            (exchange, request) async throws in
            let key = try await SigningKeyCreation(exchange: exchange).createSigningKey(request)
            return .created(json(key), location: "/1.0/keys/\(key.kid)")
        },
        .post("/1.0/keys/{id}/retire", retirement, reading: KeyRetirementFields.self) {
            (exchange, request) async throws(Problem) in
            try await requireUnchanged(exchange)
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
            try await requireUnchanged(exchange)
            let isForced = try exchange.query.value("force") == "true"
            if let key = exchange.state.importedKeys[exchange.parameter("id")] {
                guard isForced else { throw .conflict(consequences(of: key)) }
                _ = try await exchange.propose(RemoveImportedKey(id: key.id))
                return .sync(.object([:]))
            }
            guard let key = exchange.state.signingKeys[exchange.parameter("id")] else { throw .notFound("no such key") }
            guard key.state == .retired || isForced else { throw .conflict(consequences(of: key, in: exchange.state)) }
            let retirement: [any Change] = key.state == .retired ? [] : [RetireSigningKey(kid: key.kid, retiringSeconds: 0)]
            try await exchange.propose(inOrder: retirement + [RemoveSigningKey(kid: key.kid)])
            return .sync(.object([:]))
        },
    ]

    /// Checks `If-Match` against the newest state. The log does not compare again, because a key is never edited.
    private static func requireUnchanged(_ exchange: Exchange) async throws(Problem) {
        guard exchange.ifMatch != nil else { return }
        let state: TrustState = try await exchange.latestView().state
        let id: String = exchange.parameter("id")
        guard let key: JSON = state.importedKeys[id].map(json) ?? state.signingKeys[id].map(json) else { return }
        try exchange.requireMatch(of: EntityTag.of(key))
    }

    private static let removal = EndpointDocument(
        id: "deleteKey", tag: .keys, access: .admin, result: .empty,
        summary: "Delete a retired key. With force=true, delete any key, including an imported one, and immediately reject all tokens that it signed",
        query: [EndpointDocument.Parameter(name: "force", schema: .values(["true", "false"]), summary: "Set to true to delete a key that still signs or verifies tokens.")],
        statuses: [200, 409, 412])

    private static func consequences(of key: SigningKeyRecord, in state: TrustState) -> String {
        let others = state.signingKeys.values.contains { $0.kid != key.kid && $0.state == .active && $0.algorithm == key.algorithm }
        let signing = key.state == .active && !others ? ", and no key would be left to sign with \(key.algorithm.rawValue)" : ""
        let until = key.retireAfter.map { " until \(RFC3339.text($0))" } ?? ""
        return "the key is \(key.state.rawValue), and its tokens are accepted\(until). Deleting it would immediately invalidate them on every "
            + "member\(signing). Retire it instead, or delete it with force=true (`credence key remove --force`)"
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
            + "them on every member. To delete it anyway, use force=true (`credence key remove --force`)"
    }

    private static let creation = EndpointDocument(
        id: "createKey", tag: .keys, access: .admin, result: KeyFields.schema,
        summary: "Create a signing key. It is published first, and starts signing once every member has it",
        statuses: [201],
        exceptions: [.effect: "It takes no access away."])

    private static let retirement = EndpointDocument(
        id: "retireKey", tag: .keys, access: .admin, result: KeyFields.schema,
        summary: "Retire a signing key. It stops signing, and its tokens are accepted until retire_in has passed", statuses: [200, 412])

    private static func withPublicHalf(_ key: SigningKeyRecord) -> JSON {
        var body = describe(key)
        guard let spki = key.publicKey, let publicKey = try? PublicKey(spki: spki) else { return body.json }
        body.jwk = try? Body(response: JWK(publicKey, algorithm: key.algorithm, keyID: key.kid).json)
        body.pem = body.publicKey
        return body.json
    }

    static func json(_ key: SigningKeyRecord) -> JSON { describe(key).json }

    private static func describe(_ key: SigningKeyRecord) -> Body<KeyFields> {
        Body {
            $0.id = key.kid
            $0.algorithm = key.algorithm.rawValue
            $0.state = key.state.rawValue
            $0.publicKey = key.publicKey.map { PEM.encode(label: "PUBLIC KEY", $0) }
            $0.createdAt = key.createdAt
            $0.activateAfter = key.activateAfter
            $0.activatedAt = key.activatedAt
            $0.retiringAt = key.retiringAt
            $0.retireAfter = key.retireAfter
            $0.retiredAt = key.retiredAt
        }
    }

    /// - Parameter isDefault: whether it signs what asks for no algorithm.
    private static func json(_ key: SigningKeyRecord, isDefault: Bool) -> JSON {
        var body = describe(key)
        body.isDefault = isDefault
        return body.json
    }

    static func json(_ key: ImportedKeyRecord) -> JSON {
        Body<KeyFields> {
            $0.id = key.id
            $0.algorithm = SigningKeyAlgorithm.hs256.rawValue
            $0.state = "imported"
            $0.origin = key.origin.rawValue
            $0.name = key.name
            $0.createdAt = key.createdAt
            $0.createdBy = key.createdBy
            $0.admin = key.administers
        }.json
    }
}

/// Creates a signing key and decides when it starts signing.
struct SigningKeyCreation {
    let exchange: Exchange

    /// A key that replaces another is published for a while before it signs. The first of its algorithm signs at once:
    /// nobody can have a copy of the set that misses it and did without.
    func announcement(of algorithm: SigningKeyAlgorithm) -> Int64? {
        let isReplacement = exchange.state.signingKeys.values.contains { $0.algorithm == algorithm && $0.state == .active && algorithm.hasPublicKey }
        return isReplacement ? exchange.state.keyAnnouncementSeconds : nil
    }

    fileprivate func createSigningKey(_ request: Body<NewKeyFields>) async throws -> SigningKeyRecord {
        guard let algorithm = SigningKeyAlgorithm(rawValue: request.algorithm) else { throw request.problem(\.algorithm, "is not a supported signing algorithm") }
        let requestID = try exchange.requestID
        return try await exchange.member.createSigningKey(
            algorithm, activateIn: request.activateIn ?? announcement(of: algorithm), by: exchange.actor,
            requestID: requestID)
    }
}
