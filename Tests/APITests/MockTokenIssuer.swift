import Crypto
import EventLoop
import JOSE
import Notation
import Testing

/// A signing key of an external issuer, with tokens and JWKs in any shape.
struct MockTokenIssuer {
    static let url: String = "https://issuer.example"

    let key: JWSSigningKey

    init(_ algorithm: JWSAlgorithm = .es256) throws { key = try .generate(algorithm, rsaBits: 2_048) }

    /// A null value removes the member.
    static func merged(_ base: JSONObject, _ changes: JSONObject) -> JSON {
        var object: JSONObject = base
        for member in changes.members { object[member.name] = member.value == .null ? nil : member.value }
        return .object(object)
    }

    func jwk(_ changes: JSONObject = [:]) throws -> JSON {
        let json: JSON = try JWK(try #require(key.verificationKey.publicKey), algorithm: key.algorithm, keyID: "k1")
            .json
        guard case .object(let object) = json else { return json }
        return Self.merged(object, changes)
    }

    func token(header: JSONObject = [:], _ claims: JSONObject = [:]) throws -> String {
        let now: Int64 = WallClock.nowSeconds()
        let usual: JSONObject = [
            "iss": .string(Self.url), "aud": "credence.example", "sub": "app", "iat": .integer(now),
            "exp": .integer(now + 600),
        ]
        let parts: [JSON] = [
            Self.merged(["alg": .string(key.algorithm.rawValue), "typ": "JWT", "kid": "k1"], header),
            Self.merged(usual, claims),
        ]
        let signed: String = parts.map { Base64URL.encode($0.encoded()) }.joined(separator: ".")
        let bytes: [UInt8] = Array(signed.utf8)
        return signed + "." + Base64URL.encode(try key.sign(bytes.span))
    }

    /// The body that adds this issuer as "corp".
    func settings(_ changes: JSONObject = [:]) throws -> JSON {
        Self.merged(
            [
                "name": "corp", "issuer": .string(Self.url), "audiences": ["credence.example"],
                "keys": ["keys": [try jwk()]],
            ], changes)
    }

    func add(to served: ServedMember, _ changes: JSONObject = [:], match: JSON, scopes: JSON = ["deploy"]) async throws
    {
        _ = try await served.operate("POST", "/1.0/issuers", try settings(changes))
        _ = try await served.operate("POST", "/1.0/issuers/corp/rules", ["match": match, "scopes": scopes])
    }

    /// The verdict of `credence token verify`, which requires no audience.
    static func verdict(_ token: String, _ served: ServedMember) async throws -> JSON {
        try await served.operate("POST", "/1.0/tokens/verify?inspect=true", ["token": .string(token)])
    }

    static func exchange(_ token: String, _ served: ServedMember, _ more: String = "") async throws -> Reception {
        let form: String =
            "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&subject_token_type=urn:ietf:params:oauth:token-type:jwt"
        return try await served.send(
            "POST", "/oauth2/token", body: "\(form)&subject_token=\(token)\(more)",
            fields: ["Content-Type: application/x-www-form-urlencoded"], over: .tls)
    }
}
