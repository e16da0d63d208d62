import Crypto
import EventLoop
import JOSE
import Testing

@testable import API

extension ServedMember {
    /// Adds a new client to the trust store.
    func trustNew(_ name: String, _ fields: JSONObject = [:]) async throws -> TestClient {
        let client = try TestClient(name)
        let usual: JSONObject = ["type": "client", "certificate": .string(client.certificate.pem), "restricted": false]
        _ = try await operate("POST", "/1.0/certificates", MockTokenIssuer.merged(usual, fields))
        return client
    }
}

@Suite("A project that a service requires of a token", .timeLimit(.minutes(30)))
struct RequiredProjectTests {
    private static let orders: JSONObject = ["restricted": true, "projects": ["orders", "lab"]]

    /// Asks in every way that can require a project.
    private func expect(_ token: String, passes: Bool, _ what: String, _ served: ServedMember) async throws {
        let responses = [
            try await served.send("GET", "/auth/verify?project=orders&audience=**", token: token),
            try await served.send(
                "GET", "/auth/envoy-project/x", token: token,
                fields: ["Credence-Project: orders", "Credence-Audience: **"]),
        ]
        for response in responses {
            #expect(response.status == (passes ? 200 : 403), "\(what): \(response)")
            #expect(response.fields["credence-reason"] == (passes ? nil : "project_mismatch"), "\(what)")
        }
        for route in ["verify", "explain"] {
            let body: JSON = ["token": .string(token), "project": "orders", "audience": "**"]
            let result = try await served.operate("POST", "/1.0/tokens/\(route)", body)
            #expect(result["valid"] == .bool(passes), "\(what), \(route)")
            #expect(result["reason"] == (passes ? nil : "project_mismatch"), "\(what), \(route)")
        }
    }

    private func obtainToken(as client: Certificate, _ served: ServedMember) async throws -> String {
        let response = try await served.send(
            "POST", "/oauth2/token", body: "grant_type=client_credentials&client_id=\(client.fingerprint)",
            fields: ["Content-Type: application/x-www-form-urlencoded"], over: .tlsWith(client))
        return try #require(try JSON(parsing: response.text)["access_token"]?.stringValue, "\(response)")
    }

    private func clientOfAuthority(_ served: ServedMember) async throws -> Certificate {
        let key = try PrivateKey.generate(.p256)
        let now = WallClock.nowSeconds()
        var template = CertificateTemplate(commonName: "office", notBeforeAt: now - 60, notAfterAt: now + 3_600)
        template.isAuthority = true
        let authority = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
        _ = try await served.operate(
            "POST", "/1.0/authorities", MockTokenIssuer.merged(Self.orders, ["certificate": .string(authority.pem)]))
        let leaf = CertificateTemplate(
            commonName: "ann", notBeforeAt: now - 60, notAfterAt: now + 3_600, usages: [.clientAuth])
        return try Certificate.issue(leaf, publicKey: PrivateKey.generate(.p256).publicKey, issuer: authority, key: key)
    }

    @Test("a client's own JWT has the projects of its entry, whatever it claims")
    func signedByClient() async throws {
        try await ServedMember.with { served async throws in
            let cases: [(fields: JSONObject, passes: Bool)] = [
                (Self.orders, true), ([:], true), (["restricted": true], false),
                (["restricted": true, "projects": ["Orders", "billing"]], false),
            ]
            for (fields, passes) in cases {
                let token = try await served.trustNew("laptop", fields).token(["projects": ["orders"]])
                try await expect(token, passes: passes, "\(fields)", served)
            }
        }
    }

    @Test("an edit of the entry applies to a JWT that was already accepted")
    func edit() async throws {
        try await ServedMember.with { served async throws in
            let client = try await served.trustNew("laptop", Self.orders)
            let token = try client.token()
            try await expect(token, passes: true, "before", served)
            _ = try await served.operate("PATCH", "/1.0/certificates/\(client.fingerprint)", ["projects": ["lab"]])
            try await expect(token, passes: false, "after", served)
        }
    }

    @Test("a token that a client obtained has the projects of its entry or of its CA")
    func obtainedByClient() async throws {
        try await ServedMember.with { served async throws in
            let withEntry = try await served.trustNew("laptop", Self.orders)
            for client in [withEntry.certificate, try await clientOfAuthority(served)] {
                let token = try await obtainToken(as: client, served)
                for (project, status) in [("orders", 200), ("billing", 403)] {
                    let response = try await served.send(
                        "GET", "/auth/verify?project=\(project)", token: token, over: .tlsWith(client))
                    #expect(response.status == status, "\(response)")
                }
            }
        }
    }

    @Test("having no projects is never enough, and a role cannot borrow a certificate's")
    func withoutProjects() async throws {
        try await ServedMember.with { served async throws in
            let administrator = try await served.trustNew("root")
            let kit = RoleKit(served: served)
            let holder = try await kit.holder(of: RoleKit.shop, ["subjects": ["*"]])
            let asAdministrator: JSONObject = ["subject": .string(administrator.fingerprint), "type": "at+jwt"]
            let tokens = [
                "admin": try await served.mint("alice", ["admin"]),
                "claimed": try await served.mint("alice", ["orders:read"], ["claims": ["projects": ["orders"]]]),
                "API key": try await served.mint(
                    "alice", ["orders:read"], ["api_key": true, "name": "k", "audience": "api.example"]),
                "role": try await kit.token(by: holder, asAdministrator),
            ]
            for (what, token) in tokens { try await expect(token, passes: false, what, served) }
        }
    }

    @Test("a project is refused wherever a member could ignore it")
    func neverIgnored() async throws {
        try await ServedMember.with { served async throws in
            let token = try await served.trustNew("root").token()
            let form = ["Content-Type: application/x-www-form-urlencoded"]
            let review: JSON = [
                "apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": ["token": .string(token)],
            ]
            #expect(try await served.send("POST", "/kubernetes/tokenreview", review).status == 200)
            let responses = [
                try await served.send("POST", "/kubernetes/tokenreview?project=orders", review),
                try await served.send("GET", "/auth/envoy/x", token: token, fields: ["Credence-Project: orders"]),
                try await served.send("GET", "/auth/envoy-project/x", token: token),
                try await served.send("GET", "/auth/verify?project=", token: token),
                try await served.send("POST", "/1.0/tokens/verify?project=orders", ["token": .string(token)]),
                try await served.send(
                    "POST", "/oauth2/introspect?project=orders", body: "token=\(token)", token: token, fields: form),
                try await served.send(
                    "POST", "/oauth2/introspect", body: "token=\(token)&project=orders", token: token, fields: form),
            ]
            for response in responses { #expect(response.status == 400, "\(response)") }
        }
    }
}
