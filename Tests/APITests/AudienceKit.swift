import Bodies
import Crypto
import JOSE
import Testing

@testable import API

/// Creates clients, and asks the token endpoint for tokens with an audience.
struct AudienceKit {
    /// The means by which a request authenticates.
    struct Client {
        var id = ""
        var form = ""
        var channel = ServedMember.Channel.tls
    }

    let served: ServedMember

    func client(_ name: String, _ fields: JSONObject = [:]) async throws -> Client {
        let body = MockTokenIssuer.merged(["name": .string(name), "scopes": ["reports"], "audiences": ["**"]], fields)
        let created = try await served.operate("POST", "/1.0/clients", body)
        let id = try #require(created["client_id"]?.stringValue)
        return Client(id: id, form: "&client_id=\(id)&client_secret=\(created["client_secret"]?.stringValue ?? "")")
    }

    /// Creates the role `plant`, and issues a certificate through it.
    func roleCertificate(_ limits: JSONObject) async throws -> (client: Client, key: TestClient) {
        let roles = RoleKit(served: served)
        let key = try TestClient()
        let holder = try await roles.holder(of: RoleKit.plant, limits)
        let issued = try await roles.issueCertificate(by: holder, ["certificate_request": try key.proof(renewing: "x")])
        let certificate = try Certificate(pem: try #require(issued.metadata["certificate"]?.stringValue, "\(issued)"))
        return (Client(id: certificate.fingerprint, channel: .tlsWith(certificate)), key)
    }

    /// Uses the client credentials grant, or exchanges `subject` if it is given.
    func request(_ client: Client, for audiences: [String] = [], exchanging subject: String? = nil, more: String = "")
        async throws -> Reception
    {
        let grant =
            subject.map { "\(OAuthName.tokenExchange)&subject_token_type=\(OAuthName.jwtType)&subject_token=\($0)" }
            ?? OAuthName.clientCredentials
        return try await served.send(
            "POST", "/oauth2/token",
            body: "grant_type=\(grant)\(client.form)\(audiences.map { "&audience=\($0)" }.joined())\(more)",
            fields: ["Content-Type: application/x-www-form-urlencoded"], over: client.channel)
    }

    func token(_ client: Client, for audiences: [String] = [], exchanging subject: String? = nil) async throws -> String
    {
        let response = try await request(client, for: audiences, exchanging: subject)
        return try #require(response.json["access_token"]?.stringValue, "\(response)")
    }

    func error(_ client: Client, for audiences: [String], exchanging subject: String? = nil) async throws -> JSON? {
        try await request(client, for: audiences, exchanging: subject).json["error"]
    }

    /// The rejection reason, or nil for a valid token. The explanation must agree with the verdict.
    func reason(_ token: String) async throws -> String? {
        let verdict = try await MockTokenIssuer.verdict(token, served)
        let explained = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])
        #expect(explained["reason"] == verdict["reason"], "\(explained.encodedString)")
        return verdict["reason"]?.stringValue
    }

    func claims(_ token: String) async throws -> JSON {
        let verdict = try await MockTokenIssuer.verdict(token, served)
        try #require(verdict["valid"] == true, "\(verdict.encodedString)")
        return try #require(verdict["claims"])
    }
}
