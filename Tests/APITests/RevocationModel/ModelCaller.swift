import Cluster
import Crypto
import EventLoop
import FoundationEssentials
import HashTreeCollections
import JOSE
import Notation
import Testing
import TrustStore

/// Makes the requests of the revocation model, as the operator or with one credential. A refused request yields nothing.
final class ModelCaller {
    let served: ServedMember
    var random: SplitMix64
    /// Nil for the operator.
    var credential: ModelCredential?
    /// The secrets that the thief has seen.
    var kept: [ModelCredential] = []
    /// Names and subjects come from here, so that they collide. The model adds IDs as well.
    var pool = ["alice", "bob", "ci", "corp", "corp:alice", "shop/cart", "shop/ci", "+15550100"]
    let issuer: MockTokenIssuer

    init(_ served: ServedMember, seed: UInt64) throws {
        self.served = served
        random = SplitMix64(seed: seed)
        issuer = try MockTokenIssuer()
    }

    static func seedsCount(default usual: UInt64) -> UInt64 {
        ProcessInfo.processInfo.environment["CREDENCE_MODEL_SEEDS"].flatMap { UInt64($0) } ?? usual
    }

    func pick<Element>(_ elements: [Element]) -> Element { elements[Int.random(in: elements.indices, using: &random)] }

    func send(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> JSON? {
        let response: Reception
        switch credential?.secret {
        case nil: response = try await served.send(method, path, body: body?.encodedString, over: ServedMember.root)
        case .token(let token): response = try await served.send(method, path, body: body?.encodedString, token: token)
        case .certificate(let certificate):
            response = try await served.send(method, path, body: body?.encodedString, over: .tlsWith(certificate))
        default: return nil
        }
        return response.status < 300 ? response.json["metadata"] ?? response.json : nil
    }

    func describe(token: String?, name: String? = nil, source: String? = nil) async throws -> [ModelCredential] {
        guard let token else { return [] }
        let headers = try await served.send("GET", "/auth/verify?audience=**", token: token).fields
        guard let id = headers["x-auth-token-id"],
            let subject = try await MockTokenIssuer.verdict(token, served)["subject"]?.stringValue
        else { return [] }
        let isStored = try await served.send("GET", "/1.0/tokens/\(id)", over: ServedMember.root).status == 200
        let short = isStored && subject.hasPrefix("corp:") ? String(subject.dropFirst(5)) : nil
        return [
            ModelCredential(
                secret: .token(token), id: id, owner: subject,
                identifiers: [token, id, subject, name, short].compactMap(\.self), isStored: isStored,
                sources: Set([source].compactMap(\.self)))
        ]
    }

    func describe(_ certificate: Certificate, name: String) -> ModelCredential {
        let id = certificate.fingerprint
        return ModelCredential(
            secret: .certificate(certificate), id: id, owner: name, identifiers: [id, String(id.prefix(12)), name])
    }

    func describe(client: JSON?, name: String) -> [ModelCredential] {
        guard let id = client?["client_id"]?.stringValue, let secret = client?["client_secret"]?.stringValue else {
            return []
        }
        return [
            ModelCredential(
                secret: .client(form: "client_id=\(id)&client_secret=\(secret)"), id: id, owner: name,
                identifiers: [id, name, secret])
        ]
    }

    func describe(operation: JSON?) -> [ModelCredential] {
        guard let id = operation?["id"]?.stringValue, let details = operation?["metadata"],
            let secret = details["secret"]?.stringValue
        else { return [] }
        let joining = details["serverName"]?.stringValue
        let name = joining ?? details["request"]?["name"]?.stringValue ?? ""
        return [
            ModelCredential(
                secret: joining == nil ? .enrollment(secret: secret) : .join, id: id, owner: name,
                identifiers: [id, name])
        ]
    }

    func token() async throws -> [ModelCredential] {
        let name = pick([pick(pool), pick(pool), nil])
        var body: JSONObject = [
            "subject": .string(pick(pool)), "scopes": [pick(["admin", "admin", "role:shop", "shop:read"])],
        ]
        body["name"] = name.map(JSON.string)
        if body["scopes"] == ["shop:read"] {
            body["audience"] = "shop.example"
            body["api_key"] = pick([true, true, nil])
        }
        return try await describe(token: send("POST", "/1.0/tokens", .object(body))?["token"]?.stringValue, name: name)
    }

    func importedKey() async throws -> [ModelCredential] {
        let key = "legacy-\(random.next())-\(random.next())"
        let entry: JSON = [
            "sha256": .string(Hex.encode(SHA256.hash(Array(key.utf8)))), "subject": .string(pick(pool)),
            "audience": ["shop.example"],
        ]
        guard try await send("POST", "/1.0/tokens/import", ["keys": [entry]]) != nil else { return [] }
        return try await describe(token: key)
    }

    func rotatedKey() async throws -> [ModelCredential] {
        // IDs are random, so the choice must not depend on them.
        let keys = served.member.view.state.namedTokens.values.filter { $0.apiKey != nil }
        guard let key = keys.min(by: { ($0.subject, $0.name) < ($1.subject, $1.name) }) else { return [] }
        let rotated = try await send("POST", "/1.0/tokens/\(key.id)/rotate", ["overlap_seconds": 600])
        return try await describe(token: rotated?["token"]?.stringValue)
    }

    /// The thief is also a customer, and gives that key another scope.
    func widenedKey() async throws -> [ModelCredential] {
        let created = try await served.operate(
            "POST", "/1.0/tokens", ["api_key": true, "subject": "customer", "scopes": [], "audience": "shop.example"])
        let key = try await describe(token: created["token"]?.stringValue)
        guard
            try await send(
                "PATCH", "/1.0/tokens/\(key[0].id)", ["scopes": ["shop:all"], "disabled": pick([true, false])]) != nil
        else { return [] }
        return key
    }

    func certificate() async throws -> [ModelCredential] {
        let name = pick(pool)
        let body: JSON = [
            "name": .string(name), "certificate_request": try TestClient().proof(renewing: "x"),
            "restricted": .bool(name.hasPrefix("shop/")),
        ]
        guard let pem = try await send("POST", "/1.0/certificates/issue", body)?["certificate"]?.stringValue else {
            return []
        }
        return [describe(try Certificate(pem: pem), name: name)]
    }

    func client() async throws -> [ModelCredential] {
        let name = pick(pool)
        return describe(
            client: try await send(
                "POST", "/1.0/clients", ["name": .string(name), "scopes": [pick(["admin", "role:shop"])]]), name: name)
    }

    func enrollment() async throws -> [ModelCredential] {
        let name = pick(pool)
        return describe(
            operation: try await send(
                "POST", "/1.0/certificates",
                ["type": "client", "token": true, "name": .string(name), "restricted": .bool(name.hasPrefix("shop/"))]))
    }

    func join() async throws -> [ModelCredential] {
        describe(operation: try await send("POST", "/1.0/cluster/members", ["server_name": pick(["ci", "bob", "n2"])]))
    }

    func importedSecret() async throws -> [ModelCredential] {
        let node = Node(.random(in: 0...255, using: &random))
        let body = MockTokenIssuer.merged(node.importing().objectValue ?? [:], ["admin": true])
        guard let id = try await send("POST", "/1.0/keys/import", body)?["id"]?.stringValue else {
            return []
        }
        return try await describe(token: node.adminToken, source: id)
    }

    /// Replaces the certificate of one of the thief's entries.
    func replacement(_ method: String) async throws -> [ModelCredential] {
        let new = try TestClient()
        let old = pick([credential ?? pick(kept), pick(kept)])
        let body = MockTokenIssuer.merged(try new.renewal(of: old.id).objectValue ?? [:], ["type": "client"])
        return try await send(method, "/1.0/certificates/\(old.id)", body) == nil
            ? [] : [describe(new.certificate, name: old.owner)]
    }

    func redemption(of secret: String) async throws -> [ModelCredential] {
        let client = try TestClient()
        let token: JSON = [
            "client_name": "c", "fingerprint": "ab", "addresses": ["127.0.0.1:1"], "secret": .string(secret),
            "expires_at": "0001-01-01T00:00:00Z",
        ]
        let response = try await served.send(
            "POST", "/1.0/certificates", ["type": "client", "trust_token": .string(Base64.encode(token.encoded()))],
            over: .tlsWith(client.certificate))
        var enrolled = describe(client.certificate, name: "")
        enrolled.sources = ["enrollment"]
        return response.status == 201 ? [enrolled] : []
    }

    func authority() async throws -> [ModelCredential] {
        let key = try PrivateKey.generate(.p256)
        let now = WallClock.nowSeconds()
        let root = try Certificate.issue(
            CertificateTemplate(
                commonName: "CA \(random.next())", notBeforeAt: now - 60, notAfterAt: now + 3_600, isAuthority: true),
            publicKey: key.publicKey, issuer: nil, key: key)
        let leaf = try Certificate.issue(
            CertificateTemplate(commonName: "x", notBeforeAt: now - 60, notAfterAt: now + 3_600, usages: [.clientAuth]),
            publicKey: PrivateKey.generate(.p256).publicKey, issuer: root, key: key)
        var admitted = describe(leaf, name: "x")
        admitted.sources = [root.fingerprint]
        return try await send("POST", "/1.0/authorities", ["certificate": .string(root.pem), "restricted": false])
            == nil ? [] : [admitted]
    }

    /// A change that the plan must report under this ID or kind.
    func lasting(_ key: String, _ method: String, _ path: String, _ body: JSON? = nil) async throws -> [ModelCredential]
    {
        try await send(method, path, body) == nil ? [] : [ModelCredential(secret: .lasting, id: key, owner: "")]
    }

    /// A change by which the thief tries to hide one of their credentials or its source.
    func hide(_ method: String, _ collection: String, _ body: JSON? = nil, query: String = "") async throws
        -> [ModelCredential]
    {
        let target = pick([kept[0], pick(kept)])
        for id in [target.id] + target.sources.subtracting(["corp"]) {
            _ = try await send(method, "/1.0/\(collection)/\(id)\(query)", body)
        }
        return []
    }
}
