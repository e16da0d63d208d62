import Cluster
import EventLoop
import JOSE
import Notation
import Raft
import Testing
import Tokens
import TrustStore

@Suite("People who sign in", .timeLimit(.minutes(10)))
struct PeopleTests {
    @Test("the audit log and the lists show the address, also for earlier entries")
    func shown() async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("pat", ["email": .null])
            _ = try await kit.create(by: session, ["name": "reports"])
            #expect(try await kit.send("GET", "/1.0/people").metadata == [])
            try await kit.signIn("pat")
            let page = try await kit.send("GET", "/1.0/audit?actor=PAT@example.com&subject=shop/alice").metadata
            #expect(page["entries"]?.arrayValue?.map { $0["actor"]?["name"] } == ["pat@example.com"])
            let tokens = try await kit.send("GET", "/1.0/tokens?subject=shop/alice").metadata.arrayValue
            #expect(tokens?.map { $0["created_by_name"] } == ["pat@example.com"])
            #expect(
                try await kit.served.send("GET", "/1.0", token: session).metadata["auth_email"] == "pat@example.com")
        }
    }

    @Test("a repeated sign-in, an older ID token and a CI job write nothing")
    func writes() async throws {
        try await StaffKit.with { kit in
            try await kit.setRules([["name": "all", "match": ["sub": "*"], "scopes": ["deploy"], "audiences": ["api"]]])
            try await kit.signIn("pat")
            let before = kit.served.member.view.state.lastCommandIndex
            try await kit.signIn("pat")
            try await kit.signIn("pat", ["email": "old@example.com", "iat": .integer(WallClock.nowSeconds() - 100)])
            try await kit.signIn("job", ["aud": "credence.example"])
            #expect(
                try await kit.send("GET", "/1.0/audit?kind=note_sign_in&after=\(before.rawValue)").metadata["entries"]
                    == [])
            try await kit.signIn("pat", ["email": "new@example.com"])
            #expect(
                try await kit.send("GET", "/1.0/people").metadata.arrayValue?.map { $0["email"] } == ["new@example.com"]
            )
        }
    }

    @Test("an unverified address and a name identify no one", arguments: [JSON.null, false, "false"])
    func unverified(claim: JSON) async throws {
        try await StaffKit.with { kit in
            try await kit.signIn(
                "eve", ["email": "pat@example.com", "email_verified": claim, "name": "pat@example.com"])
            for (path, field) in [("/1.0/revoke", "text"), ("/1.0/subjects/suspend", "subject")] {
                let response = try await kit.send("POST", path, .object([field: "pat@example.com", "unseen": false]))
                #expect(response.status == 404 && !response.error.contains("--unseen"), "\(response)")
            }
            let entries = try await kit.send("GET", "/1.0/audit?kind=note_sign_in").metadata["entries"]?.arrayValue
            #expect(entries?.map { $0["actor"]?["name"] } == ["corp:eve (pat@example.com)"])
        }
    }

    @Test(
        "an address ends the session, in any letter case",
        arguments: [[:], ["kind": "owner", "unseen": true]] as [JSONObject])
    func revocation(options: JSONObject) async throws {
        try await StaffKit.with { kit in
            let sessions = [try await kit.signIn("pat"), try await kit.signIn("sam")]
            let ofAddress = try await kit.served.mint("pat@example.com", ["orders"])
            let response = try await kit.send(
                "POST", "/1.0/revoke", MockTokenIssuer.merged(options, ["text": "Pat@Example.com"]))
            #expect(response.metadata["outcome"] == "revoked", "\(response)")
            #expect(try await kit.working(sessions[0], sessions[1], ofAddress) == [false, true, false])
        }
    }

    @Test("a reused address gets the choices")
    func reused() async throws {
        try await StaffKit.with { kit in
            let sessions = [try await kit.signIn("pat"), try await kit.signIn("pat2", ["email": "PAT@example.com"])]
            let responses = [
                try await kit.send("POST", "/1.0/revoke", ["text": "pat@example.com"]),
                try await kit.send(
                    "POST", "/1.0/revoke", ["text": "pat@example.com", "kind": "owner", "unseen": true]),
                try await kit.send("POST", "/1.0/subjects/suspend", ["subject": "pat@example.com", "unseen": false]),
                try await kit.send("GET", "/1.0/audit?actor=pat@example.com"),
                try await kit.send("GET", "/1.0/access?of=pat@example.com"),
            ]
            for response in responses {
                #expect(response.status == 409 && response.error.contains("corp:pat2"), "\(response)")
            }
            #expect(try await kit.working(sessions[0], sessions[1]) == [true, true])
        }
    }

    @Test("the new owner of an address cannot resume the tokens of the previous one")
    func reusedAfterSuspension() async throws {
        try await StaffKit.with { kit in
            let key = try await kit.create(
                by: kit.signIn("pat"), ["name": "mine", "subject": "pat@example.com", "api_key": true])
            _ = try await kit.send("POST", "/1.0/subjects/suspend", ["subject": "pat@example.com"])
            try await kit.signIn("pat2", ["email": "pat@example.com"])
            _ = try await kit.send("POST", "/1.0/subjects/resume", ["subject": "corp:pat2"])
            #expect(try await kit.working(key) == [false])
            _ = try await kit.send("POST", "/1.0/subjects/resume", ["subject": "corp:pat"])
            #expect(try await kit.working(key) == [true])
        }
    }

    @Test("a suspension covers what acts as the person, and lists what they created for others")
    func leaver() async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("pat")
            let administrator = try await kit.create(
                by: session, ["subject": "pat", "scopes": ["admin"], "audience": .null])
            let own = [
                try await kit.create(by: session), try await kit.create(by: administrator),
                try await kit.create(by: session, ["name": "laptop", "subject": "pat@example.com"]),
            ]
            let ownKey = try await kit.create(
                by: session, ["name": "mine", "subject": "pat@example.com", "api_key": true])
            let backend = try await kit.create(
                by: session, ["name": "backend", "scopes": ["admin"], "audience": .null])
            let key = try await kit.create(by: session, ["name": "reports", "api_key": true])
            let ofBackend = try await kit.create(by: backend)
            let ofColleague = try await kit.create(by: kit.signIn("sam"))

            let request: JSON = ["subject": "PAT@example.com"]
            let result = try await kit.send("POST", "/1.0/subjects/suspend", request).metadata
            #expect(try await kit.working(session, administrator, own[0], own[1], own[2], ownKey).allSatisfy { !$0 })
            #expect(try await kit.working(backend, key, ofBackend, ofColleague).allSatisfy { $0 })
            let listed = result["still_works"]?.arrayValue?.filter { $0["kind"] == "token" }.compactMap {
                $0["summary"]?.stringValue
            }
            #expect(
                listed?.sorted() == [
                    #"Token "backend" of shop/alice, with the admin scope"#, #"Token "reports" of shop/alice"#,
                ])
            let idToken = try kit.provider.token(["aud": "credence", "sub": "pat", "groups": ["operators"]])
            #expect(try await MockTokenIssuer.exchange(idToken, kit.served).status == 400)

            _ = try await kit.send("POST", "/1.0/subjects/resume", request)
            #expect(try await kit.working(session, own[0], ownKey) == [true, true, true])
        }
    }

    @Test("a suspension covers a node token that the person's own token created", arguments: ["read", "admin"])
    func nodeToken(permission: String) async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("pat")
            // The trace cannot tell these two apart, because they have the same subject.
            let body: JSONObject = ["subject": "ops", "scopes": ["admin"], "audience": .null]
            var namedBody = body
            namedBody["name"] = "backend"
            let call: JSON = [
                "jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [[.string(permission)]],
            ]
            var tokens: [String] = []
            for body in [body, namedBody] {
                let response = try await kit.served.send("POST", "/rpc/v1", call, token: kit.create(by: session, body))
                let bytes = try #require(response.json["result"]?.stringValue.flatMap { Base64.decode($0) })
                tokens.append(String(decoding: bytes, as: UTF8.self))
            }
            let result = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
            #expect(try await kit.working(tokens[0], tokens[1]) == [false, true])
            let listed = result["still_works"]?.arrayValue?.count { $0["kind"] == "token" }
            #expect(listed == (permission == "admin" ? 2 : 1))
        }
    }

    @Test("a suspension covers what a token with the person's subject created")
    func sameSubject() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let issued = try await kit.served.mint("corp:pat", ["admin"])
            let tokens = [try await kit.create(by: issued), try await kit.create(by: issued, ["name": "reports"])]
            _ = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
            #expect(try await kit.working(issued, tokens[0], tokens[1]) == [false, false, true])
        }
    }

    @Test(
        "tokens that one person issued for another act as both",
        arguments: ["corp:pat", "pat@example.com"], ["corp:pat", "corp:ann"])
    func issuedForAnother(subject: String, leaver: String) async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("ann")
            let issued = try await kit.create(
                by: session, ["subject": .string(subject), "scopes": ["admin"], "audience": .null])
            let child = try await kit.create(by: issued, ["scopes": ["admin"], "audience": .null])
            let named = try await kit.create(by: issued, ["name": "reports", "scopes": ["admin"], "audience": .null])
            let tokens = [try await kit.create(by: child), try await kit.create(by: named)]
            try await kit.signIn("pat")
            let result = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": .string(leaver)])
            #expect(
                try await kit.working(issued, child, tokens[0], named, tokens[1]) == [false, false, false, true, true])
            let listed = try #require(result["still_works"]?.arrayValue).filter { $0["kind"] == "token" }
            #expect(listed.map { $0["summary"] } == [#"Token "reports" of shop/alice, with the admin scope"#])
            _ = try await kit.served.operate("POST", "/1.0/subjects/resume", ["subject": .string(leaver)])
            #expect(try await kit.working(issued, child, tokens[0]) == [true, true, true])
        }
    }

    @Test("a suspension covers the stored and the given spellings of the address, and resuming covers them all")
    func otherSpellings() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let stored = try await kit.served.mint("PAT@example.com", ["admin"])
            let child = try await kit.create(by: stored)
            let unstored = try await kit.served.mint("Pat@example.com", ["orders"])
            _ = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "Pat@example.com"])
            #expect(try await kit.working(stored, child, unstored) == [false, false, false])
            _ = try await kit.served.operate("POST", "/1.0/subjects/resume", ["subject": "corp:pat"])
            #expect(try await kit.working(stored, child, unstored) == [true, true, true])
        }
    }

    @Test("a shared address is suspended with the last of its people")
    func sharedAddress() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            try await kit.signIn("pat2", ["email": "pat@example.com"])
            let child = try await kit.create(by: kit.served.mint("pat@example.com", ["admin"]))
            let result = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
            let entries: [JSON] = result["still_works"]?.arrayValue ?? []
            #expect(entries.contains { $0["command"] == "credence subject suspend corp:pat2" })
            #expect(try await kit.working(child) == [true])
            _ = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "corp:pat2"])
            #expect(try await kit.working(child) == [false])
        }
    }

    @Test("an address without a sign-in covers what acts as it, and says that sign-ins remain")
    func addressWithoutSignIn() async throws {
        try await StaffKit.with { kit in
            let child = try await kit.create(by: kit.served.mint("pat@example.com", ["admin"]))
            _ = try await kit.create(
                by: kit.signIn("ann"), ["name": "key", "subject": "customer@example.com", "api_key": true])
            for (subject, warningCount) in [("pat@example.com", 1), ("customer@example.com", 0)] {
                let result = try await kit.served.operate(
                    "POST", "/1.0/subjects/suspend", ["subject": .string(subject)])
                #expect(result["warnings"]?.arrayValue?.count == warningCount)
            }
            #expect(try await kit.working(child) == [false])
        }
    }

    @Test("a new cluster gives no advice about earlier tokens, and a revocation does not list what it revoked")
    func noFalseRemainder() async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("pat")
            var body: JSONObject = ["subject": "pat@example.com", "scopes": ["admin"], "audience": .null]
            _ = try await kit.create(by: session, body)
            body["name"] = "laptop"
            _ = try await kit.create(by: session, body)
            let results = [
                try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "pat@example.com"]),
                try await kit.served.operate(
                    "POST", "/1.0/revoke", ["text": "pat@example.com", "kind": "owner", "with_descendants": true]),
            ]
            for result in results { #expect(result["still_works"] == [], "\(result)") }
        }
    }

    @Test("the plan for a provider's token stops the session that it was exchanged for")
    func exchangedSession() async throws {
        try await StaffKit.with { kit in
            let idToken = try kit.provider.token(["aud": "credence", "sub": "pat", "groups": ["operators"]])
            #expect(try await MockTokenIssuer.exchange(idToken, kit.served).status == 200)
            let session = try #require(Array(kit.served.member.view.state.tokens(ofSubject: "corp:pat")).first)
            let plan = try await kit.served.operate("POST", "/1.0/revoke", ["text": .string(idToken), "dry_run": true])
            func ids(_ list: String) -> [String] { (plan[list]?.arrayValue ?? []).compactMap { $0["id"]?.stringValue } }
            #expect(ids("stops").contains(session.id) && !ids("still_works").contains(session.id))
        }
    }

    @Test("a suspension covers an unnamed token that only its trace ties to the person")
    func earlierToken() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let member = kit.served.member
            let trace = member.view.tokens.trace(ofCaller: "corp:pat", at: WallClock.nowSeconds())
            var tokens: [String] = []
            for name in [nil, "reports"] {
                var request = MintRequest(subject: "pat", scopes: ["orders"])
                request.name = name
                tokens.append(
                    try await member.mint(
                        request, by: Actor(id: "corp:pat", method: "token", address: nil, trace: trace)
                    ).token)
            }
            let administrator = try await member.mint(
                MintRequest(subject: "pat", scopes: ["admin"]),
                by: Actor(id: "corp:pat", method: "token", address: nil, trace: trace))
            let later = try await kit.create(by: administrator.token)
            _ = try await kit.send("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
            #expect(try await kit.working(tokens[0], tokens[1], later) == [false, true, false])
        }
    }

    @Test(
        "a suspension covers what an earlier unnamed admin token created, but not what a named one did",
        arguments: [nil, "backend"])
    func secondGeneration(name: String?) async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let member = kit.served.member
            var trace = IssuanceTrace()
            var tokens: [String] = []
            for (creator, subject, scope) in [
                ("corp:pat", "a", "admin"), ("a", "b@example.com", "admin"), ("b@example.com", "c", "orders"),
            ] {
                trace = trace.merging(member.view.tokens.trace(ofCaller: creator, at: WallClock.nowSeconds()))
                var request = MintRequest(subject: subject, scopes: [scope])
                if subject == "a" { request.name = name }
                let actor = Actor(id: creator, method: "token", address: nil, trace: trace)
                tokens.append(try await member.mint(request, by: actor).token)
            }
            let administrator = try await kit.create(by: tokens[1], ["scopes": ["admin"], "audience": .null])
            let later = try await kit.create(by: administrator)
            _ = try await kit.send("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
            #expect(try await kit.working(tokens[0], tokens[1], tokens[2], later).allSatisfy { $0 == (name != nil) })
        }
    }

    @Test("a suspension lists the subjects whose earlier tokens it cannot attribute", arguments: [false, true])
    func omittedAliases(exceedsLimit: Bool) async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let member = kit.served.member
            let trace = member.view.tokens.trace(ofCaller: "corp:pat", at: WallClock.nowSeconds())
            let actor = Actor(id: "corp:pat", method: "token", address: nil, trace: trace)
            var requests = (0..<(exceedsLimit ? SuspensionRecord.aliasesMax + 1 : 2)).map {
                MintRequest(subject: "a\($0)", scopes: ["admin"])
            }
            if !exceedsLimit {
                requests.append(requests[0])
                requests[0].name = "backend"
            }
            for request in requests { _ = try await member.mint(request, by: actor) }
            func listed() async throws -> [JSON] {
                let result = try await kit.served.operate("POST", "/1.0/subjects/suspend", ["subject": "corp:pat"])
                return try #require(result["still_works"]?.arrayValue).filter { $0["kind"] == "descendant_tokens" }
            }
            let before = try await listed()
            #expect(before.count == 1)
            #expect(exceedsLimit || before.first?["id"] == "a0")
            #expect(before.first?["command"] == "credence revoke --kind owner --with-descendants corp:pat")
            _ = try await kit.served.operate("POST", "/1.0/revoke", ["text": "corp:pat", "with_descendants": true])
            #expect(try await listed() == [])
        }
    }

    @Test("a mistyped address is suspended only on request")
    func mistyped() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let requests: [JSON] = [
                ["subject": "pta@example.com"], ["subject": "pta@example.com", "unseen": true],
                ["subject": "customer/1"],
            ]
            for (request, status) in zip(requests, [404, 200, 200]) {
                #expect(try await kit.send("POST", "/1.0/subjects/suspend", request).status == status, "\(request)")
            }
        }
    }

    @Test("a role's suspension of an address ends no admin token, and no token of another team")
    func roleSuspendsAddress() async throws {
        try await StaffKit.with { kit in
            let roles = RoleKit(served: kit.served)
            _ = try await roles.holder(of: RoleKit.shop)
            let holder = try await roles.holder(of: RoleKit.shop, ["name": "mail", "subjects": ["*@example.com"]])
            func suspend(_ subject: JSON) async throws -> Int {
                let body: JSON = ["subject": subject, "unseen": true]
                return try await kit.served.send("POST", "/1.0/subjects/suspend", body, token: holder).status
            }
            let ofShop = try await kit.create(by: kit.served.mint("backend@example.com", ["role:shop"]))
            #expect(try await suspend("backend@example.com") == 200)

            try await kit.signIn("pat")
            let earlier = try await kit.served.mint("pat@example.com", ["admin"])
            let administrator = try await kit.create(by: earlier, ["scopes": ["admin"], "audience": .null])
            try await kit.served.revoke(earlier)
            #expect(try await suspend("pat@example.com") == 403)
            #expect(try await kit.working(ofShop, administrator) == [true, true])
        }
    }

    @Test("a role finds only the people among its subjects")
    func role() async throws {
        try await StaffKit.with { kit in
            try await kit.signIn("pat")
            let holder = try await RoleKit(served: kit.served).holder(of: RoleKit.shop)
            let responses = [
                try await kit.served.send("POST", "/1.0/revoke", ["text": "pat@example.com"], token: holder),
                try await kit.served.send(
                    "POST", "/1.0/subjects/suspend", ["subject": "pat@example.com"], token: holder),
                try await kit.served.send("GET", "/1.0/people", token: holder),
            ]
            #expect(responses.map(\.status) == [404, 403, 403] && !"\(responses)".contains("corp:pat"))

            try await kit.setRules([["name": "all", "match": ["sub": "*"], "scopes": ["deploy"], "audiences": ["api"]]])
            let staff = try await RoleKit(served: kit.served).holder(
                of: RoleKit.shop, ["name": "staff", "subjects": ["corp:*"]])
            let suspended = try await kit.served.send(
                "POST", "/1.0/subjects/suspend", ["subject": "pat@example.com"], token: staff)
            #expect(suspended.metadata["subject"] == "corp:pat", "\(suspended)")
        }
    }
}
