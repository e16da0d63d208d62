import Bodies
import Crypto
import JOSE

@testable import API

/// The names that the requests of `OmissionTests` may use, and others that no request uses.
enum Names {
    static let audience = "orders.example"
    static let otherAudience = "billing.example"
    static let project = "orders"
    static let otherProject = "billing"
}

/// Everything that the owner of one new credential can present.
struct Holder {
    /// The ID under which `access list` shows the credential. Nil if the cluster does not store it.
    var id: String?
    var tokens: [String] = []
    var certificate: Certificate?
    /// The form parameters with which a client authenticates.
    var secretForm: String?

    init(id: String?, tokens: [String] = [], certificate: Certificate? = nil, secretForm: String? = nil) {
        self.id = id
        self.tokens = tokens
        self.certificate = certificate
        self.secretForm = secretForm
    }

    /// A certificate's owner can sign a JWT for any audience.
    init(signing client: TestClient, as certificate: Certificate? = nil, audiences: [String?]) throws {
        let certificate = certificate ?? client.certificate
        let tokens = try audiences.map { audience in
            var claims: JSONObject = ["sub": .string(certificate.fingerprint)]
            claims["aud"] = audience.map(JSON.string)
            return try client.token(claims)
        }
        self.init(id: certificate.fingerprint, tokens: tokens, certificate: certificate)
    }

    /// Adds each token that the token endpoint issues to this holder, or to an accomplice with a restricted certificate.
    func withObtainedTokens(_ served: ServedMember, accomplice: Certificate, audiences: [String?]) async throws
        -> Holder
    {
        let kit = AudienceKit(served: served)
        let own = AudienceKit.Client(form: secretForm ?? "", channel: certificate.map { .tlsWith($0) } ?? .tls)
        func obtained(by client: AudienceKit.Client, exchanging subject: String?) async throws -> [String] {
            var found: [String] = []
            for audience in audiences {
                let response = try await kit.request(client, for: [audience].compactMap(\.self), exchanging: subject)
                if let token = response.json["access_token"]?.stringValue { found.append(token) }
            }
            return found
        }
        var result = self
        result.tokens += try await obtained(by: own, exchanging: nil)
        for token in result.tokens {
            result.tokens += try await obtained(by: own, exchanging: token)
            result.tokens += try await obtained(
                by: AudienceKit.Client(channel: .tlsWith(accomplice)), exchanging: token)
        }
        return result
    }
}
