import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Testing
import TrustStore

/// One way to create a credential. No request names the cluster or an administrator. The scopes have the names of
/// the API's own, as those of an application may.
struct CreationWay: Sendable, CustomTestStringConvertible {
    /// What a holder may open, apart from the audiences and projects in the request.
    enum Kind {
        /// A token without an audience passes a check that requires none.
        case token
        /// It gets only the listed audiences.
        case client
        /// Its owner signs for any audience, so only its projects confine it.
        case certificate
        /// Its owner signs for any audience.
        case secret
        /// Its tokens go directly to the issuer's audience, and are exchanged for the rule's.
        case rule
    }

    /// Sends the request with the changes of a variant, and returns nil if the member refuses it.
    typealias Send = (_ path: String, _ body: JSONObject) async throws -> Reception?

    let testDescription: String
    let operationID: String
    let kind: Kind
    let create: @Sendable (_ name: String, ServedMember, _ audiences: [String?], Send) async throws -> Holder?
    /// The role through which the request is made, instead of by an administrator.
    var role: JSONObject?

    var isImport: Bool { operationID == "importAPIKeys" }

    private static let scopes: JSON = ["read", "write"]
    private static let audiences: JSON = [.string(Names.audience)]
    private static let projects: JSON = [.string(Names.project)]

    static let all: [CreationWay] = [
        token("a JWT", [:]), token("an access token", ["type": "at+jwt"]),
        token("an API key", ["api_key": true, "scopes": ["orders"]]),
        importedKey, client("a client"), client("a role's client", isThroughRole: true), certificate, issuedCertificate,
        enrollment, authority, nodeSecret, rule,
    ]

    private static func token(_ title: String, _ more: JSONObject) -> CreationWay {
        CreationWay(testDescription: title, operationID: "createToken", kind: .token) { name, _, _, send in
            var body: JSONObject = [
                "name": .string(name), "subject": .string(name), "scopes": scopes, "audience": audiences,
            ]
            for field in more.members { body[field.name] = field.value }
            guard let created = try await send("/1.0/tokens", body)?.metadata else { return nil }
            return Holder(id: created["id"]?.stringValue, tokens: [try #require(created["token"]?.stringValue)])
        }
    }

    private static let importedKey = CreationWay(
        testDescription: "an imported API key", operationID: "importAPIKeys", kind: .token
    ) { name, served, _, send in
        let secret = "an-imported-key-of-some-length-\(name)"
        let key: JSONObject = [
            "sha256": .string(Hex.encode(SHA256.hash(Array(secret.utf8)))), "subject": .string(name),
            "scopes": ["orders"], "audience": audiences,
        ]
        guard try await send("/1.0/tokens/import", key) != nil else { return nil }
        let stored = try await served.operate("GET", "/1.0/tokens?subject=\(name)").arrayValue?.first
        return Holder(id: stored?["id"]?.stringValue, tokens: [secret])
    }

    private static func client(_ title: String, isThroughRole: Bool = false) -> CreationWay {
        var way = CreationWay(testDescription: title, operationID: "createClient", kind: .client, create: createClient)
        // The role allows more than the request names.
        if isThroughRole {
            way.role = [
                "name": "team", "allow": ["clients"], "subjects": ["**"], "scopes": scopes, "audiences": ["**"],
            ]
        }
        return way
    }

    private static func createClient(name: String, _: ServedMember, _: [String?], send: Send) async throws -> Holder? {
        let body: JSONObject = ["name": .string(name), "scopes": scopes, "audiences": audiences]
        guard let created = try await send("/1.0/clients", body)?.metadata else { return nil }
        let id = try #require(created["client_id"]?.stringValue)
        return Holder(
            id: id, secretForm: "&client_id=\(id)&client_secret=\(created["client_secret"]?.stringValue ?? "")")
    }

    private static let certificate = CreationWay(
        testDescription: "a certificate", operationID: "createCertificate", kind: .certificate
    ) { name, _, audiences, send in
        let client = try TestClient(name)
        let body: JSONObject = [
            "certificate": .string(client.certificate.pem), "restricted": true, "projects": projects,
        ]
        guard try await send("/1.0/certificates", body) != nil else { return nil }
        return try Holder(signing: client, audiences: audiences)
    }

    private static let issuedCertificate = CreationWay(
        testDescription: "an issued certificate", operationID: "issueCertificate", kind: .certificate
    ) { name, _, audiences, send in
        let client = try TestClient(name)
        let body: JSONObject = [
            "name": .string(name), "certificate_request": try client.proof(renewing: name), "restricted": true,
            "projects": projects,
        ]
        guard let pem = try await send("/1.0/certificates/issue", body)?.metadata["certificate"]?.stringValue else {
            return nil
        }
        return try Holder(signing: client, as: Certificate(pem: pem), audiences: audiences)
    }

    private static let enrollment = CreationWay(
        testDescription: "an enrollment token", operationID: "createCertificate", kind: .certificate
    ) { name, served, audiences, send in
        let body: JSONObject = ["name": .string(name), "token": true, "restricted": true, "projects": projects]
        guard let token = try await send("/1.0/certificates", body)?.metadata["metadata"]?["token"] else { return nil }
        let client = try TestClient(name)
        let redemption: JSON = ["trust_token": token, "restricted": false]
        let redeemed = try await served.send(
            "POST", "/1.0/certificates", redemption, over: .tlsWith(client.certificate))
        try #require(redeemed.status == 201, "\(redeemed)")
        return try Holder(signing: client, audiences: audiences)
    }

    private static let authority = CreationWay(
        testDescription: "a CA", operationID: "createAuthority", kind: .certificate
    ) { name, _, _, send in
        let authority = try TestAuthority(name)
        let body: JSONObject = [
            "certificate": .string(authority.certificate.pem), "restricted": true, "projects": projects,
        ]
        guard try await send("/1.0/authorities", body) != nil else { return nil }
        return Holder(id: authority.certificate.fingerprint, certificate: try authority.client())
    }

    private static let nodeSecret = CreationWay(
        testDescription: "a node's secret", operationID: "importKey", kind: .secret
    ) { name, served, audiences, send in
        // A cluster has room for only a few secrets.
        for id in served.member.view.state.importedKeys.keys {
            _ = try await served.operate("DELETE", "/1.0/keys/\(id)?force=true")
        }
        let node = Node(try #require(UInt8(name.dropFirst())))
        guard let created = try await send("/1.0/keys/import", node.importing().objectValue ?? [:]) else { return nil }
        let tokens = audiences.map { audience in
            node.token(#"{"Allow":["read","write","sign","admin"]\#(audience.map { #","aud":"\#($0)""# } ?? "")}"#)
        }
        return Holder(id: created.metadata["id"]?.stringValue, tokens: tokens)
    }

    private static let rule = CreationWay(testDescription: "a rule", operationID: "createIssuerRule", kind: .rule) {
        name, served, audiences, send in
        let issuer = try MockTokenIssuer()
        let url = JSON.string("https://\(name).example")
        let accepted: JSON = [.string(Names.audience), .string(served.member.view.state.cluster?.issuer ?? "")]
        let settings = try issuer.settings(["name": .string(name), "issuer": url, "audiences": accepted])
        _ = try await served.operate("POST", "/1.0/issuers", settings)
        let body: JSONObject = ["match": ["sub": "app"], "scopes": scopes, "audiences": Self.audiences]
        guard try await send("/1.0/issuers/\(name)/rules", body) != nil else { return nil }
        return Holder(
            id: name, tokens: try audiences.map { try issuer.token(["iss": url, "aud": $0.map(JSON.string) ?? []]) })
    }
}
