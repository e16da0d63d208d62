import Cluster
import Crypto
import Intake
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("What remains after a leak is revoked")
struct LeakRemainderTests {
    private func revoke(_ secrets: [String], _ served: ServedMember, descendants: Bool = false) async throws -> JSON {
        try await served.operate(
            "POST", "/1.0/revoke", ["secrets": .strings(secrets), "with_descendants": .bool(descendants)])
    }

    private func secrets(of served: ServedMember) async throws -> [String] {
        var secrets: [String] = []
        for isKey in [false, true] {
            let body: JSON = ["subject": "shop", "scopes": ["app"], "audience": "api", "api_key": .bool(isKey)]
            secrets.append(try #require(try await served.operate("POST", "/1.0/tokens", body)["token"]?.stringValue))
        }
        return secrets
    }

    @Test("the secrets of another cluster are named without their text, and revoked ones are not")
    func unknownSecrets() async throws {
        try await ServedMember.with { staging in
            let join = JoinToken(
                serverName: "m2", fingerprint: String(repeating: "a", count: 64), addresses: ["127.0.0.1:1"],
                secret: String(repeating: "b", count: 64), expiresAt: 4_000_000_000)
            let foreign = try await secrets(of: staging) + [join.text]
            try await ServedMember.with { production in
                let own = try await secrets(of: production)
                let mixed = try await revoke(own + foreign, production)
                #expect(mixed["unrevoked_count"] == 3 && mixed["matches"]?.arrayValue?.count == 2)
                #expect(mixed["warnings"]?.arrayValue?.count == 3)
                #expect(!foreign.contains { mixed.encodedString.contains($0.suffix(20)) })
                #expect(try await revoke(own, production)["unrevoked_count"] == nil)
            }
        }
    }

    @Test("a part of an API key remains, unless the text also has all of it", arguments: ["crd", "acme_live"])
    func partialKey(prefix: String) async throws {
        try await ServedMember.with { served in
            let body: JSON = [
                "subject": "shop", "scopes": ["app"], "audience": "api", "api_key": true, "prefix": .string(prefix),
            ]
            let key = try #require(try await served.operate("POST", "/1.0/tokens", body)["token"]?.stringValue)
            let other = try await secrets(of: served)[0]
            func remaining(in text: String) async throws -> JSON? {
                let request: JSON = ["secrets": .strings(LeakedText("\(text)\n\n\(other)").all), "dry_run": true]
                let plan = try await served.operate("POST", "/1.0/revoke", request)
                #expect(!plan.encodedString.contains(key.dropFirst(prefix.count).prefix(12)))
                return plan["unrevoked_count"]
            }
            let split = #""\#(key.dropLast(19))".concat("\#(key.suffix(19))")"#
            let partial = [
                split, "mysql -p\(key.dropLast(6))", "API_KEY_\(key.dropLast(3))", "x-\(key.dropLast(19))...",
                String(repeating: "long-", count: 120) + key.dropLast(19), "mysql -p\(key.dropLast(19))",
                "mysql -vp\(key.dropLast(19))", "mysql -abvp\(key.dropLast(19))",
            ]
            for text in partial {
                #expect(try await remaining(in: text) == 1, "\(text)")
            }
            let harmless = [
                split + "\n" + key, "API_KEY_\(key)x", "\(key.prefix(prefix.count + 8))...",
                "\(prefix)_" + String(repeating: "x", count: 49), "\(prefix)_YourApiKeyGoesHere",
                "ghp_" + key.suffix(36), "un\(prefix)_" + key.suffix(20),
                "cookie=Qx7\(key.dropLast(4))-aB3dE6gH9jK2mN5p", "-abcde\(key.dropLast(19))",
            ]
            for text in harmless { #expect(try await remaining(in: text) == nil, "\(text)") }
        }
    }

    @Test(
        "an API key is found without its prefix, divided, and in a longer secret",
        arguments: ["crd", "acme_live"])
    func completedKey(prefix: String) async throws {
        try await ServedMember.with { served in
            let body: JSON = [
                "subject": "shop", "scopes": ["app"], "audience": "api", "api_key": true, "prefix": .string(prefix),
            ]
            let key = try #require(try await served.operate("POST", "/1.0/tokens", body)["token"]?.stringValue)
            var inputs = [
                LeakedText(#"x("\#(prefix)_").concat("\#(key.suffix(49))")"#).all, ["API_KEY_\(key)"],
                LeakedText(String(repeating: "long-", count: 120) + key.suffix(49)).all,
                LeakedText("mysql -p\(key.suffix(49))").all, LeakedText("\(key.suffix(49))12345678").all,
            ]
            for divider in ["-", "\u{2010}\n", "- ", " | "] {
                inputs += [1, 5, 20, 43, 49].map {
                    LeakedText("key: \(key.dropLast($0))\(divider)\(key.suffix($0)).").all
                }
            }
            for secrets in inputs {
                let plan = try await served.operate(
                    "POST", "/1.0/revoke", ["secrets": .strings(secrets), "dry_run": true])
                #expect(plan["matches"]?.arrayValue?.count == 1 && plan["unrevoked_count"] == nil)
            }
            let beyondLimit: JSON = [
                "secrets": .strings(LeakedText("\(key.suffix(49))123456789").all), "dry_run": true,
            ]
            let missed = try await served.send("POST", "/1.0/revoke", beyondLimit)
            let matches: [JSON] = missed.metadata["matches"]?.arrayValue ?? []
            #expect(matches.isEmpty, "\(missed)")
        }
    }

    @Test("the plan for an owner mentions CAs after a theft or if they admit administrators", arguments: [false, true])
    func authorities(isRestricted: Bool) async throws {
        try await ServedMember.with { served in
            let key = try PrivateKey.generate(.p256)
            let template = CertificateTemplate(
                commonName: "ca", notBeforeAt: 1, notAfterAt: 4_000_000_000, isAuthority: true, usages: [])
            let pem = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key).pem
            _ = try await served.operate(
                "POST", "/1.0/authorities", ["certificate": .string(pem), "restricted": .bool(isRestricted)])
            _ = try await secrets(of: served)
            for isTheft in [false, true] {
                let plan = try await served.operate(
                    "POST", "/1.0/revoke", ["text": "shop", "with_descendants": .bool(isTheft), "dry_run": true])
                #expect((plan["warnings"]?.arrayValue?.count ?? 0) == (isTheft || !isRestricted ? 1 : 0))
            }
        }
    }

    @Test("the keys of the cluster's CA and server certificate remain, even beside their certificates")
    func clusterKeys() async throws {
        try await ServedMember.with { served in
            let cluster = try #require(served.member.view.state.cluster)
            for der in [cluster.caCertificate, cluster.serverCertificate[0]] {
                let certificate = try Certificate(der: der)
                let pair = [certificate.pem, PEM.encode(label: "PUBLIC KEY", certificate.subjectPublicKeyInfo)]
                let plan = try await served.operate(
                    "POST", "/1.0/revoke", ["secrets": .strings(try await secrets(of: served) + pair), "dry_run": true])
                #expect(plan["unrevoked_count"] == 1)
            }
        }
    }

    @Test(
        "admin access that a leaked token issued remains until its descendants are revoked",
        arguments: [
            ("/1.0/tokens", ["subject": "ops", "scopes": ["admin"]]),
            ("/1.0/tokens", ["subject": "bob", "scopes": ["admin"]]),
            ("/1.0/clients", ["name": "job", "scopes": ["admin"], "audiences": ["@cluster"]]),
        ] as [(String, JSON)])
    func administrators(path: String, body: JSON) async throws {
        try await ServedMember.with { served in
            let leaked = try await served.mint("ops", ["admin"])
            #expect(try await served.send("POST", path, body, token: leaked).status < 300)
            #expect(try await revoke([leaked], served)["unrevoked_count"] == 1)
            #expect(try await revoke([leaked], served, descendants: true)["unrevoked_count"] == nil)
            #expect(try await revoke([leaked], served)["unrevoked_count"] == nil)
        }
    }
}
