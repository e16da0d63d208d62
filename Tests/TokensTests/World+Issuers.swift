import Crypto
import JOSE
import Notation
import TrustStore

extension World {
    /// An external token issuer whose record a test can change freely.
    struct Issuer {
        struct Key {
            var signing: JWSSigningKey
            var keyID: String?
            /// Nil if the issuer does not publish the algorithm.
            var algorithm: JWSAlgorithm?
        }

        var name: String
        var iss: String
        var audiences = ["credence.example"]
        var keys: [Key]
        var rules: [(claim: String, pattern: String, scope: String)] = [("repository", "org/app", "deploy")]
        var projects: [String] = []
        var version: Int64 = 5
        var narrowedVersion: Int64 = 5

        init(_ name: String, _ algorithm: JWSAlgorithm = .rs256) throws {
            self.name = name
            iss = "https://\(name).example"
            keys = [Key(signing: try .generate(algorithm, rsaBits: 2_048), keyID: "key-1", algorithm: algorithm)]
        }

        var row: JSON {
            [
                "name": .string(name), "issuer": .string(iss), "audiences": .strings(audiences), "client_id": .null,
                "authorities": .null,
                "source": "discovery", "keys_url": .null, "refresh_seconds": .null,
                "keys": .array(
                    keys.map { key in
                        [
                            "kid": key.keyID.map(JSON.string) ?? .null,
                            "algorithm": key.algorithm.map { .string($0.rawValue) } ?? .null,
                            "public_key": .string(Base64URL.encode(key.signing.verificationKey.publicKey?.spki ?? [])),
                        ]
                    }),
                "rules": .array(
                    rules.enumerated().map { number, rule in
                        [
                            "name": .string("rule-\(number)"),
                            "match": [["claim": .string(rule.claim), "patterns": [.string(rule.pattern)]]],
                            "scopes": [.string(rule.scope)], "projects": .strings(projects),
                        ]
                    }),
                "fetched_at": .integer(World.now - 60),
                "fetch": ["asked": 0, "asked_at": 0, "answered": 0, "fault": .null, "fault_since": .null],
                "created_at": 1, "created_by": "alice", "source_version": 5,
                "version": .integer(version), "narrowed_version": .integer(narrowedVersion),
            ]
        }

        /// Returns a token signed by this issuer.
        func token(header: [String: JSON?] = [:], claims: [String: JSON?] = [:], key: Int = 0) throws -> [UInt8] {
            let signing = keys[key].signing
            var head: JSONObject = ["alg": .string(signing.algorithm.rawValue), "typ": "JWT"]
            head["kid"] = keys[key].keyID.map(JSON.string)
            for (name, value) in header { head[name] = value }
            var body: JSONObject = [
                "iss": .string(iss), "aud": "credence.example", "sub": "repo:org/app:ref:refs/heads/main",
                "exp": .integer(World.now + 300),
                "iat": .integer(World.now), "jti": "its-own-word", "repository": "org/app", "ref": "refs/heads/main",
            ]
            for (name, value) in claims { body[name] = value }
            let signed = Array(
                (Base64URL.encode(JSON.object(head).encoded()) + "." + Base64URL.encode(JSON.object(body).encoded()))
                    .utf8)
            return signed + [UInt8(ascii: ".")] + Base64URL.encode(try signing.sign(signed.span)).utf8
        }
    }
}
