import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("What feature level 9 changes for stored entries", .timeLimit(.minutes(30)))
struct NamedAccessUpgradeTests {
    /// Stores entries as version 0.8.0 did, and then restarts the member without its hold.
    private func upgrade<Stored>(
        storing store: (ServedMember) async throws -> Stored, then check: (ServedMember, Stored) async throws -> Void
    ) async throws {
        let directory = "\(TemporaryDirectory.undisturbed)/credence-api-test-\(Hex.encode(SecureRandom.bytes(8)))"
        defer { TemporaryDirectory.remove(directory) }
        let loop = try EventLoop(name: "api-test")
        defer { loop.shutdown() }

        func run<Value>(holding: Bool, _ body: (ServedMember) async throws -> Value) async throws -> Value {
            var options = ServedMember.options(directory)
            options.holdsFeatureLevel = holding
            let member = try await Member.start(options, logger: RecordedLog().logger) { Issue.record("\($0)") }.member
            let served = ServedMember(serving: member, adminToken: "", on: loop)
            do {
                try await served.untilFresh()
                while !holding, !member.view.state.supports(.namedAccess) { try await served.betweenQuestions() }
                let value = try await body(served)
                await member.stop()
                return value
            } catch {
                await member.stop()
                throw error
            }
        }
        let stored = try await run(holding: true, store)
        try await run(holding: false) { try await check($0, stored) }
    }

    private func propose(_ change: some Change, _ served: ServedMember) async throws {
        _ = try await served.member.propose(change, by: Actor(id: "test", method: "unix", address: nil))
    }

    @Test("a client without a list keeps its audiences, and shows them", arguments: [false, true])
    func client(requiredLists: Bool) async throws {
        try await upgrade { served in
            let kit = AudienceKit(served: served)
            let client = try await kit.client("old")
            var removal = ChangeOAuthClient(id: client.id)
            removal.audiences = []
            try await propose(removal, served)
            let token = try await kit.token(client, for: ["vault"])
            #expect(try await served.send("GET", "/auth/verify", token: token).status == 200, "as in 0.8.0")
            if requiredLists {
                try await propose(ChangeSettings(SettingsChange([.clientAudiences: "required"])), served)
            }
            return (client: client, token: token)
        } then: { served, stored async throws in
            let kit = AudienceKit(served: served)
            let shown = try await served.operate("GET", "/1.0/clients/\(stored.client.id)")
            #expect(shown["audiences"] == (requiredLists ? ["@cluster"] : ["**"]))
            #expect(try await kit.reason(stored.token) == (requiredLists ? "audience_mismatch" : nil))
            #expect(try await kit.error(stored.client, for: ["vault"]) == (requiredLists ? "invalid_target" : nil))
            #expect(try await kit.error(stored.client, for: []) == nil)
            #expect(try await served.send("GET", "/auth/verify", token: stored.token).status == 403)
        }
    }

    @Test("a rule without an owner stops matching")
    func rule() async throws {
        let issuer = try MockTokenIssuer()
        let url: JSON = "https://token.actions.githubusercontent.com"
        let own = try issuer.token(["iss": url, "ref": "main", "repository_id": "7"])
        let foreign = try issuer.token(["iss": url, "ref": "main", "repository_id": "8"])
        try await upgrade { served in
            try await issuer.add(to: served, ["issuer": url], match: ["repository_id": "7"])
            let open = IssuerRule(name: "open", match: [ClaimMatch("ref", ["main"])], scopes: ["all"], projects: [])
            try await propose(AddIssuerRule(open, to: "corp"), served)
            #expect(try await MockTokenIssuer.verdict(foreign, served)["scopes"] == ["all"])
        } then: { served, _ async throws in
            #expect(try await AudienceKit(served: served).reason(foreign) == "no_rule_met")
            #expect(try await MockTokenIssuer.verdict(own, served)["scopes"] == ["deploy"])
        }
    }

    @Test("a node's secret stays an administrator, and one that only verifies needs the level")
    func nodeSecret() async throws {
        let node = Node(1)
        try await upgrade { served in
            let verifying = try await served.send("POST", "/1.0/keys/import", node.importing(), over: ServedMember.root)
            #expect(verifying.status == 409, "\(verifying)")
            let body = MockTokenIssuer.merged(node.importing().objectValue ?? [:], ["admin": true])
            return try await served.operate("POST", "/1.0/keys/import", body)["id"]?.stringValue ?? ""
        } then: { served, id async throws in
            #expect(try await served.operate("GET", "/1.0/keys/\(id)")["admin"] == true)
            #expect(try await served.send("GET", "/1.0/audit", token: node.adminToken).status == 200)
        }
    }
}
