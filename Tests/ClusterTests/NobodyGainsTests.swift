import FoundationEssentials
import JOSE
import Testing

extension ClusterTests {
    /// Removing trust, restricting it or replacing a certificate must never increase a client's access, even if the
    /// client is also trusted in another way, such as through a CA.
    @Suite("Privilege escalation")
    struct NobodyGainsTests {
        /// One member that trusts a CA without restriction, and one client of that CA with its own restricted trust
        /// store entry.
        private struct Scene: Sendable {
            let member: Member
            let admin: String
            let directory: String
            let authority, limited: OpenSSLClient

            init(_ cluster: TestCluster, authority isTrusted: Bool = true) async throws {
                member = await cluster[0]
                admin = await cluster.adminToken
                directory = cluster.directory
                authority = try await OpenSSLClient(in: directory, name: "ca", isAuthority: true)
                limited = try await OpenSSLClient(in: directory, name: "limited", issuedBy: authority)
                if isTrusted { try await operate("authority", "add", authority.certificateFile, "--admin") }
                try await operate("trust", "add-certificate", limited.certificateFile, "--restricted")
            }

            @discardableResult
            func operate(_ arguments: String...) async throws -> String {
                let done = try await member.operate(arguments)
                guard done.exitCode == 0 else { throw TestFailure("\(arguments): \(done.transcript)") }
                return done.output
            }

            /// Tries an operation that requires the admin scope.
            func mayAdminister(_ options: [String] = [], token: String? = nil) async throws -> Bool {
                let body: JSON = ["subject": "x", "scopes": ["admin"], "expires_in": 60]
                return try await member.call("POST", "/1.0/tokens", body, token: token, options: options).status < 300
            }

            func renew(_ old: OpenSSLClient, by new: OpenSSLClient, proof: String?) async throws -> Answer {
                var body: JSONObject = ["certificate": .string(Files.text(new.certificateFile))]
                body["certificate_request"] = proof.map(JSON.string)
                return try await member.call(
                    "PATCH", "/1.0/certificates/\(old.fingerprint)", .object(body), options: old.curlOptions)
            }

            /// Requests a cluster token for this client, authenticated by its certificate.
            func ownToken(_ client: OpenSSLClient, _ more: [String] = []) async throws -> String {
                let form = ["grant_type=client_credentials", "scope=admin"] + more
                let answer = try await member.call(
                    "POST", "/oauth2/token", options: client.curlOptions + form.flatMap { ["--data-urlencode", $0] })
                guard let token = answer.json["access_token"]?.stringValue else {
                    throw TestFailure("no token: \(answer.summary)")
                }
                return token
            }

            /// Checks through four routes whether a token is valid and grants `admin`.
            func verdicts(on token: String) async throws -> [String: Bool] {
                let introspected = try await member.call(
                    "POST", "/oauth2/introspect", token: admin, options: ["--data-urlencode", "token=\(token)"]
                ).json
                let forwarded = try await member.call("GET", "/auth/verify?scope=admin", token: token).status
                let scopes = introspected["scope"]?.stringValue?.split(separator: " ") ?? []
                return [
                    "verify": try await member.verdict(on: token)["valid"] == true,
                    "introspect": introspected["active"] == true && scopes.contains("admin"),
                    "forward": forwarded == 200,
                    "administer": try await mayAdminister(token: token),
                ]
            }
        }

        @Test("when a restricted client renews its certificate, neither certificate gains admin access")
        func renewal() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster)
                let next = try await OpenSSLClient(in: cluster.directory, name: "next", days: 20)
                #expect(try await scene.mayAdminister(scene.limited.curlOptions) == false)
                let renewed = try await scene.renew(
                    scene.limited, by: next, proof: next.proof(renewing: scene.limited.fingerprint))
                try #require(renewed.status == 200, "\(renewed.summary)")
                for client in [scene.limited, next] {
                    #expect(try await scene.mayAdminister(client.curlOptions) == false, "\(client.certificateFile)")
                }
            }
        }

        @Test("a client whose restricted entry is removed is untrusted on all members until it is added again")
        func removal() async throws {
            try await withCluster { cluster in
                let scene = try await Scene(cluster)
                let members = await cluster.members
                try await scene.operate("trust", "remove", scene.limited.fingerprint)
                for member in members {
                    _ = try await eventually("\(member.name) trusts him no more") {
                        try await member.call("GET", "/1.0", options: scene.limited.curlOptions).metadata["auth"]
                            == "untrusted" ? true : nil
                    }
                }
                #expect(try await scene.mayAdminister(scene.limited.curlOptions) == false)
                try await scene.operate("trust", "add-certificate", scene.limited.certificateFile, "--admin")
                #expect(try await scene.mayAdminister(scene.limited.curlOptions))
            }
        }

        @Test("a client cannot restrict another by renewing to that client's certificate without its private key")
        func possession() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster)
                let limited = scene.limited
                let boss = try await OpenSSLClient(in: cluster.directory, name: "boss", issuedBy: scene.authority)
                #expect(try await scene.mayAdminister(boss.curlOptions))
                // Tries no proof, a proof signed with the client's own key, and one that the administrator signed for
                // another purpose.
                for proof in [
                    nil, try await limited.proof(renewing: limited.fingerprint), try await boss.proof(renewing: "boss"),
                ] {
                    let answer = try await scene.renew(limited, by: boss, proof: proof)
                    #expect(answer.status == 400 && answer.error.contains("openssl req -new"), "\(answer.summary)")
                }
                #expect(try await scene.mayAdminister(boss.curlOptions))
            }
        }

        @Test("after an administrator is restricted, their earlier tokens fail every kind of check")
        func tokensFromBefore() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster, authority: false)
                let boss = try await OpenSSLClient(in: cluster.directory, name: "boss")
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--admin")
                let own = try await scene.ownToken(boss)
                let exchanged = try await scene.member.call(
                    "POST", "/oauth2/token",
                    options: boss.curlOptions
                        + [
                            "grant_type=urn:ietf:params:oauth:grant-type:token-exchange", "scope=admin",
                            "subject_token=\(own)",
                            "subject_token_type=urn:ietf:params:oauth:token-type:access_token",
                        ].flatMap { ["--data-urlencode", $0] })
                let tokens = [own, try #require(exchanged.json["access_token"]?.stringValue, "\(exchanged.summary)")]
                for token in tokens { #expect(try await scene.verdicts(on: token).values.allSatisfy(\.self)) }
                let restricted = try await scene.member.callLocally(
                    "PATCH", "/1.0/certificates/\(boss.fingerprint)", ["restricted": true])
                #expect(restricted.status == 200)
                for token in tokens {
                    let verdicts = try await scene.verdicts(on: token)
                    #expect(verdicts.values.allSatisfy { !$0 }, "\(verdicts)")
                    let lifted = try await scene.member.call(
                        "PATCH", "/1.0/certificates/\(boss.fingerprint)", ["restricted": false], token: token)
                    #expect(lifted.status == 401 || lifted.status == 403, "\(lifted.summary)")
                }
                // The tokens also stay invalid if the certificate is removed and added again as restricted.
                try await scene.operate("trust", "remove", boss.fingerprint)
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--restricted")
                for token in tokens { #expect(try await scene.verdicts(on: token).values.allSatisfy { !$0 }) }
            }
        }

        @Test("a token signed with an administrator's key for another audience grants no admin access")
        func foreignAudience() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster, authority: false)
                let boss = try await OpenSSLClient(in: cluster.directory, name: "boss")
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--admin")
                func token(_ audience: String) async throws -> String {
                    let end = Int64(Date().timeIntervalSince1970) + 60
                    return try await boss.token(
                        claims: #"{"sub":"\#(boss.fingerprint)","exp":\#(end),"aud":"\#(audience)"}"#)
                }
                #expect(try await scene.mayAdminister(token: token("https://other.example")) == false)
                #expect(
                    try await scene.mayAdminister(token: token("https://\(scene.member.address)")),
                    "this member's own address")
            }
        }

        @Test("a self-renewal cannot extend the expiry, and revoking the old certificate revokes the new one")
        func renewalsBounds() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster, authority: false)
                let first = try await OpenSSLClient(in: cluster.directory, name: "first", days: 1)
                try await scene.operate("trust", "add-certificate", first.certificateFile, "--restricted")
                let long = try await OpenSSLClient(in: cluster.directory, name: "long", days: 36_500)
                let refused = try await scene.renew(first, by: long, proof: long.proof(renewing: first.fingerprint))
                #expect(
                    refused.status == 403 && refused.error.contains("later than a self-renewal allows"),
                    "\(refused.summary)")
                let second = try await OpenSSLClient(in: cluster.directory, name: "second", days: 1)
                #expect(
                    try await scene.renew(first, by: second, proof: second.proof(renewing: first.fingerprint)).status
                        == 200)
                func auth() async throws -> JSON? {
                    try await scene.member.call("GET", "/1.0", options: second.curlOptions).metadata["auth"]
                }
                #expect(try await auth() == "trusted")
                try await scene.operate("revoke", "--kind", "certificate", "--unseen", first.fingerprint)
                #expect(try await auth() == "untrusted")
            }
        }

        @Test("a certificate in a CA's CRL, and a token bound to it, stay revoked after the CA is removed")
        func removedAuthority() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster)
                let boss = try await OpenSSLClient(in: cluster.directory, name: "ci", issuedBy: scene.authority)
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--admin")
                let bound = try await scene.ownToken(boss, ["certificate_bound=true"])
                #expect(try await scene.mayAdminister(boss.curlOptions, token: bound))
                try Files.replace("\(cluster.directory)/ci.pem", byCopyOf: boss.certificateFile)
                try Files.replace("\(cluster.directory)/ca.pem", byCopyOf: scene.authority.certificateFile)
                try await AuthorityTests.shell(AuthorityTests.listScript, cluster.directory, "ca", "revoked", "1", "01")
                try await scene.operate(
                    "authority", "import-crl", scene.authority.fingerprint, "\(cluster.directory)/ca.crl")
                #expect(try await scene.mayAdminister(boss.curlOptions) == false)
                #expect(try await scene.mayAdminister(boss.curlOptions, token: bound) == false)
                try await scene.operate("authority", "remove", scene.authority.fingerprint)
                #expect(try await scene.mayAdminister(boss.curlOptions) == false)
                #expect(try await scene.mayAdminister(boss.curlOptions, token: bound) == false)
            }
        }

        @Test("cross-site browser requests are rejected even with an administrator's certificate")
        func pageOfAnotherSite() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster, authority: false)
                let boss = try await OpenSSLClient(in: cluster.directory, name: "boss")
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--admin")
                let token = try await scene.ownToken(boss)
                let asked = [
                    "/oauth2/token": ["--data-urlencode", "grant_type=client_credentials"],
                    "/oauth2/revoke": ["--data-urlencode", "token=\(token)"],
                    "/1.0/tokens": ["--json", #"{"subject":"x","scopes":["admin"]}"#],
                ]
                for (path, body) in asked.sorted(by: { $0.key < $1.key }) {
                    for field in [
                        "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site", "Origin: https://elsewhere.example",
                    ] {
                        let answer = try await scene.member.call(
                            "POST", path, options: boss.curlOptions + body + ["--header", field])
                        #expect(answer.status == 403, "\(path) with \(field): \(answer.summary)")
                    }
                }
                #expect(try await scene.member.verdict(on: token)["valid"] == true)
            }
        }

        @Test("a client assertion can be used only once across the cluster")
        func assertion() async throws {
            try await withCluster { cluster in
                let scene = try await Scene(cluster, authority: false)
                let boss = try await OpenSSLClient(in: cluster.directory, name: "boss")
                let members = await cluster.members
                try await scene.operate("trust", "add-certificate", boss.certificateFile, "--admin")
                let issuer = try #require(
                    try await members[0].call("GET", "/.well-known/openid-configuration").json["issuer"]?.stringValue)
                let end = Int64(Date().timeIntervalSince1970) + 60
                let assertion = try await boss.token(
                    claims:
                        #"{"iss":"\#(boss.fingerprint)","sub":"\#(boss.fingerprint)","aud":"\#(issuer)","exp":\#(end),"jti":"once"}"#
                )
                let form = [
                    "grant_type=client_credentials",
                    "client_assertion_type=urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
                    "client_assertion=\(assertion)",
                ].flatMap { ["--data-urlencode", $0] }
                let first = try await members[0].call("POST", "/oauth2/token", options: form)
                #expect(first.status == 200, "\(first.summary)")
                for member in members {
                    let again = try await member.call("POST", "/oauth2/token", options: form)
                    #expect(
                        again.status == 401 && again.json["error"] == "invalid_client",
                        "\(member.name): \(again.summary)")
                }
            }
        }

        @Test("a client with a restricted certificate can call what an unauthenticated client can")
        func noLessThanStrangers() async throws {
            try await withCluster(["m1"]) { cluster in
                let scene = try await Scene(cluster, authority: false)
                for options in [[], scene.limited.curlOptions] {
                    let version = try await scene.member.rpc("Filecoin.Version", [], options: options)
                    #expect(version.json["result"] != nil, "\(version.summary)")
                }
            }
        }
    }
}
