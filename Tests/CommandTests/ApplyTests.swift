import API
import ArgumentParser
import Crypto
import EventLoop
import JOSE
import Testing

@testable import Commands

@Suite("Apply against a member", .timeLimit(.minutes(30)))
struct ApplyTests {
    private typealias Holder = ApplyBench.Holder
    private typealias IssuerKey = ApplyBench.IssuerKey

    @Test("a revoked certificate in the file is skipped, and the other changes are made")
    func revokedCertificate() async throws {
        try await ApplyBench.with { bench in
            let stolen = try Holder("stolen")
            _ = try await bench.root.post("/1.0/revocations", ["certificate": .string(stolen.certificate.fingerprint)])
            let file: JSON = [
                "certificates": [stolen.entry("stolen")],
                "clients": [["name": "c", "scopes": ["read"], "audiences": ["@cluster"]]],
            ]
            let plan: ConfigurationPlan = try await bench.plan(file)
            #expect(plan.changes.map(\.title) == [#"create client "c""#])
            #expect(plan.notices == [#"certificate "stolen" is skipped, because it is revoked"#])
        }
    }

    @Test("a dry run reports what only the member knows, and changes nothing")
    func predictedFailures() async throws {
        try await ApplyBench.with { bench in
            _ = try await bench.root.post("/1.0/clients", ["name": "early", "scopes": ["role:shop"]])
            let before: JSON = try await bench.exported()
            let ownURL: JSON = try #require(try await bench.root.get(ConfigCommand.path)["issuer"])
            let ownCA: JSON = try #require(try await bench.root.get("/1.0/cluster/authority")["certificate"])
            let keys: JSON = ["keys": [try IssuerKey().jwk]]
            // The system's CAs do not trust this member, so the fetch fails.
            let keysURL: JSON = .string("https://\(bench.server.address)/.well-known/jwks.json")
            let file: JSON = [
                "roles": [["name": "shop", "allow": ["audit"]]],
                "issuers": [
                    ["name": "own", "issuer": ownURL, "audiences": ["a"], "keys": keys],
                    ["name": "far", "issuer": "https://far.example", "audiences": ["a"], "keys_url": keysURL],
                ],
                "authorities": [["name": "own", "certificate": ownCA]],
                "clients": [["name": "fine", "scopes": ["read"], "audiences": ["@cluster"]]],
            ]
            let message: String = try await bench.refusal(of: file)
            for title in [#"role "shop""#, #"issuer "own""#, #"issuer "far""#, #"trusted CA "own""#] {
                #expect(message.contains("cannot create \(title)"), "\(message)")
            }
            #expect(!message.contains("fine"))
            #expect(try await bench.exported() == before)
        }
    }

    @Test("the caller's issuer can get a second key, but cannot lose the key of the caller's token")
    func ownIssuerKey() async throws {
        try await ApplyBench.with { bench in
            let right = try IssuerKey()
            let wrong = try IssuerKey()
            let next = try IssuerKey(id: "next")
            try await bench.apply(["issuers": [ApplyBench.issuer(keys: [right])]])
            let caller: Remote = try bench.remote(token: try right.token())
            let replaced: JSON = ["issuers": [ApplyBench.issuer(keys: [wrong])]]
            #expect(try await bench.refusal(of: replaced, as: caller).contains("your own access"))
            #expect(await !bench.isAdministrator(try bench.remote(token: try wrong.token())))

            try await bench.apply(["issuers": [ApplyBench.issuer(keys: [right, next])]], as: caller)
            let rotated: Remote = try bench.remote(token: try next.token())
            try await bench.apply(["issuers": [ApplyBench.issuer(keys: [next])]], as: rotated)
            #expect(await bench.isAdministrator(rotated))
        }
    }

    @Test("appending a rule keeps the tokens that were exchanged, whatever the order of the stored scopes")
    func appendedRule() async throws {
        try await ApplyBench.with { bench in
            let key = try IssuerKey()
            let rule: JSONObject = ["name": "main", "match": ["sub": "main"], "scopes": ["zone", "admin"]]
            try await bench.apply(["issuers": [ApplyBench.issuer(keys: [key], rules: [])]])
            _ = try await bench.root.post("/1.0/issuers/ci/rules", rule)
            let caller: Remote = try bench.remote(token: try await bench.exchange(try key.token()))
            let more: JSON = ["name": "more", "match": ["sub": "other"], "scopes": ["read"], "audiences": ["@cluster"]]
            try await bench.apply(
                ["issuers": [ApplyBench.issuer(keys: [key], rules: [.object(rule), more])]], as: caller)
            #expect(await bench.isAdministrator(caller))
        }
    }

    @Test("a run that gives the caller an entry also prunes the CA that the caller no longer needs")
    func newWayIn() async throws {
        try await ApplyBench.with { bench in
            let authority = try Holder("CA", isAuthority: true)
            let own = try Holder("own", issuedBy: authority)
            try await bench.apply(["authorities": [authority.entry("CA")]])
            let caller: Remote = try bench.remote(identity: own.identity)
            let restricted: JSON = ["certificates": [own.entry("own", restricted: true)]]
            #expect(try await bench.refusal(of: restricted, as: caller).contains("your own access"))
            let file: JSON = ["certificates": [own.entry("own")], "authorities": []]
            #expect(try await bench.plan(file, as: caller, prunes: true).changes.map(\.action) == ["create", "remove"])
        }
    }

    @Test("an omitted restricted restricts a new entry, and does not hide an administrator")
    func omittedRestriction() async throws {
        try await ApplyBench.with { bench in
            for section in ["certificates", "authorities"] {
                func file(_ entry: JSON) -> JSON { .object(JSONObject([(section, JSON.array([entry]))])) }
                let holder = try Holder(section, isAuthority: section == "authorities")
                let omitting: JSON = file(["name": "c", "certificate": .string(holder.certificate.pem)])
                var earlier = try #require(omitting.objectValue)
                earlier["version"] = 1
                #expect(try await bench.refusal(of: .object(earlier)).contains("would become an administrator"))
                try await bench.apply(omitting)
                let created: JSON = try await bench.exported()
                #expect(created[section]?.arrayValue?.first?["restricted"] == true, "\(section)")

                for isRestricted in [false, true] {
                    try await bench.apply(file(holder.entry("c", restricted: isRestricted)))
                    let exported: JSON = try await bench.exported()
                    #expect(
                        exported[section]?.arrayValue?.first?["restricted"]?.boolValue == isRestricted, "\(section)")
                    try await expectKept(by: omitting, inVersion1: !isRestricted, inVersion2: isRestricted, on: bench)
                }
            }
        }
    }

    /// The file either matches the cluster without a warning, or is refused.
    private func expectKept(by file: JSON, inVersion1: Bool, inVersion2: Bool, on bench: ApplyBench) async throws {
        for (version, matches) in [(1 as JSON, inVersion1), (2, inVersion2)] {
            var versioned = try #require(file.objectValue)
            versioned["version"] = version
            #expect(try await bench.refusal(of: .object(versioned)).contains("; set ") == !matches)
            guard matches else { continue }
            let plan = try await bench.plan(.object(versioned))
            #expect(!plan.hasDrift && plan.notices.isEmpty)
        }
    }

    @Test("omitted audiences do not hide a client's list, and an empty list is rejected")
    func omittedAudiences() async throws {
        try await ApplyBench.with { bench in
            let omitting: JSON = ["clients": [["name": "c", "scopes": ["read"]]]]
            let earlier: JSON = ["version": 1, "clients": [["name": "c", "scopes": ["admin"]]]]
            #expect(try await bench.refusal(of: earlier).contains("would get every audience"))
            var limited = try #require(earlier.objectValue)
            limited["settings"] = ["client_audiences": "required"]
            #expect(try await bench.refusal(of: .object(limited)) == "")
            for audience in ["**", "@cluster", "shop.example"] {
                let client: JSON = ["name": "c", "scopes": ["read"], "audiences": [.string(audience)]]
                try await bench.apply(["clients": [client]])
                try await expectKept(
                    by: omitting, inVersion1: audience == "**", inVersion2: audience == "@cluster", on: bench)
            }
            let emptying: JSON = ["clients": [["name": "c", "scopes": ["admin"], "audiences": []]]]
            #expect(throws: ConfigurationProblems.self) { try ConfigurationReader.read(emptying.encodedString) }
        }
    }

    @Test("a dry run with the read scope shows the plan, and says that the member has not checked it")
    func readOnlyCaller() async throws {
        try await ApplyBench.with { bench in
            let issued: JSON = try await bench.root.post(
                "/1.0/tokens", ["subject": "review", "scopes": ["read"], "audience": "@cluster"])
            let plan: ConfigurationPlan = try await bench.plan(
                ["roles": [["name": "r", "allow": ["audit"]]]],
                as: try bench.remote(token: issued["token"]?.stringValue))
            #expect(plan.changes.count == 1 && plan.notices.first?.contains("requires the admin scope") == true)
        }
    }

    @Test("a concurrent change stops the run, which says how far it came")
    func concurrentChange() async throws {
        try await ApplyBench.with { bench in
            try await bench.apply(["roles": [["name": "b", "allow": ["audit"]]]])
            let file: JSON = ["roles": [["name": "a", "allow": ["audit"]], ["name": "b", "allow": ["backup"]]]]
            let plan: ConfigurationPlan = try await bench.plan(file)
            _ = try await bench.root.patch("/1.0/roles/b", ["expires_in_max": 60])
            let command: ApplyCommand = try ApplyCommand.parse(["-f", "file"])
            let failure: CommandFailure? = await #expect(throws: CommandFailure.self) {
                try await command.carryOut(plan, through: ChangeSender(remote: bench.root, now: WallClock.nowSeconds()))
            }
            #expect(failure?.message.contains("Applied 1 of 2 changes") == true)
            #expect(try await bench.plan(file).changes.map(\.title) == [#"update role "b""#])
        }
    }

    @Test("the plan names the sessions that a revert does not restore, and the clients that a role stops")
    func losses() async throws {
        try await ApplyBench.with { bench in
            let key = try IssuerKey()
            func file(subject: JSON, rules: [JSON]) -> JSON {
                let role: JSON = [
                    "name": "shop", "allow": ["clients"], "subjects": [subject], "scopes": ["a"], "audiences": ["api"],
                ]
                return ["roles": [role], "issuers": [ApplyBench.issuer(keys: [key], rules: rules)]]
            }
            try await bench.apply(file(subject: "shop/*", rules: [ApplyBench.adminRule]))
            let holder = try await bench.root.post("/1.0/tokens", ["subject": "lead", "scopes": ["role:shop"]])
            _ = try await bench.remote(token: holder["token"]?.stringValue).post(
                "/1.0/clients", ["name": "shop/till", "scopes": ["a"], "audiences": ["api"]])
            let loss = try #require(try await bench.plan(file(subject: "bank/*", rules: [])).loss)
            #expect(loss.permanence?.contains("the sessions from rule main of the issuer ci") == true)
            #expect(loss.stoppedClients == ["shop/till"])
            #expect(
                try await bench.plan(["roles": []], prunes: true).notices.first?.hasSuffix("clients: shop/till") == true
            )
        }
    }

    @Test("a rehearsal accepts only configuration changes, and only a limited number")
    func rehearsalLimits() async throws {
        try await ApplyBench.with { bench in
            let removal: JSON = ["method": "DELETE", "path": "/1.0/roles/none"]
            let invalid: [[JSON]] = [
                [["method": "POST", "path": "/1.0/tokens", "body": ["subject": "s", "scopes": ["admin"]]]],
                [["method": "POST", "path": .string(PlanRehearsal.path)]], [["method": "GET", "path": "/1.0/roles"]],
                [["path": "/1.0/roles"]], [7], Array(repeating: removal, count: 2_001),
            ]
            for steps in invalid {
                let failure: CommandFailure? = await #expect(throws: CommandFailure.self) {
                    try await bench.root.post(PlanRehearsal.path, ["steps": .array(steps)])
                }
                #expect(failure?.message.contains("steps") == true, "\(failure?.message ?? "")")
            }
            let result: JSON = try await bench.root.post(PlanRehearsal.path, ["steps": [removal]])
            #expect(result["failures"]?.arrayValue?.first?["step"] == 0)
        }
    }
}
