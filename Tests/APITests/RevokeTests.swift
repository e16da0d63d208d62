import Bodies
import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Revoking what a text identifies")
struct RevokeTests {
    private func plan(_ text: String, _ served: ServedMember) async throws -> JSON {
        try await served.operate("POST", "/1.0/revoke", ["text": .string(text), "dry_run": true])
    }

    @Test("a dry run, an unknown text and an ambiguous text revoke nothing")
    func unchanged() async throws {
        try await ServedMember.with { served in
            _ = try await served.mint("bob@example.com", ["app"], ["name": "bob-reports"])
            _ = try await served.mint("carol", ["app"], ["name": "bob@example.com"])
            #expect(try await plan("bob-reports", served)["outcome"] == "planned")
            #expect(try await plan("Bob", served)["near_matches"] == ["bob@example.com"])
            for (text, status) in [("hunter2", 404), ("bob@example.com", 409)] {
                let response = try await served.send(
                    "POST", "/1.0/revoke", ["text": .string(text)], over: ServedMember.root)
                #expect(response.status == status && !response.text.contains("hunter2"))
            }
            #expect(try await served.operate("GET", "/1.0/revocations") == [])
        }
    }

    @Test(
        "keys that are named after their subject are ambiguous only if the owner has another credential",
        arguments: [
            ("/1.0/tokens", ["subject": "acme", "name": "other", "scopes": ["app"]]),
            ("/1.0/clients", ["name": "acme", "scopes": ["app"], "audiences": ["api"]]),
        ] as [(String, JSON)])
    func namedAfterSubject(path: String, other: JSON) async throws {
        try await ServedMember.with { served in
            let keys: [JSON] = ["a", "b", "c"].map {
                ["sha256": .string(String(repeating: $0, count: 64)), "subject": "acme", "audience": "api"]
            }
            _ = try await served.operate("POST", "/1.0/tokens/import", ["keys": .array(keys)])
            let planned = try await plan("acme", served)
            #expect(planned["outcome"] == "planned")
            #expect(planned["matches"]?.arrayValue?.map { $0["kind"] } == ["owner"])
            _ = try await served.operate("POST", path, other)
            #expect(try await plan("acme", served)["outcome"] == "ambiguous")
        }
    }

    @Test("a revoked token does not block its successor's name, and lists show the name of a revoked token")
    func successor() async throws {
        try await ServedMember.with { served in
            try await served.revoke(served.mint("ci", ["app"], ["name": "deploy"]))
            let second = try await served.mint("ci", ["app"], ["name": "deploy", "audience": "orders"])
            let shown = try await served.operate("GET", "/1.0/tokens?name_or_id=deploy&resolve=true").arrayValue
            #expect(shown?.map { $0["audience"] } == [["orders"]])
            _ = try await served.operate("POST", "/1.0/revoke", ["text": "deploy"])
            #expect(try await RoleKit(served: served).reason(second) == "token_revoked")
            #expect(try await served.operate("GET", "/1.0/revocations").arrayValue?.last?["token_name"] == "deploy")
            let entries = try await served.operate("GET", "/1.0/audit?actor=root&kind=revoke_token")["entries"]?
                .arrayValue
            #expect(entries?.map { $0["token_subject"] } == ["ci", "ci"])
        }
    }

    @Test("another team's names neither match nor block, and a role cannot revoke descendants")
    func roles() async throws {
        try await ServedMember.with { served in
            let kit = RoleKit(served: served)
            let holder = try await kit.holder(of: RoleKit.shop)
            let own = try await kit.token(by: holder, ["name": "deploy"])
            let other = try await served.mint("billing", ["app"], ["name": "deploy"])
            func send(_ body: JSON) async throws -> Reception {
                try await served.send("POST", "/1.0/revoke", body, token: holder)
            }
            for text in ["billing", "bill", other] {
                let response = try await send(["text": .string(text), "dry_run": true]).metadata
                #expect(response["matches"] == [] && response["near_matches"] == [])
            }
            #expect(try await send(["text": "billing", "kind": "owner", "unseen": true]).status == 404)
            #expect(try await send(["text": "deploy", "with_descendants": true]).status == 403)
            #expect(try await send(["text": "deploy"]).metadata["outcome"] == "revoked")
            #expect(try await [kit.reason(own), kit.reason(other)] == ["token_revoked", nil])
        }
    }

    @Test("revoking a subject reports a client of that name, and a subject that was copied from CSV output")
    func literalSubject() async throws {
        try await ServedMember.with { served in
            _ = try await RoleKit(served: served).client(scopes: ["app"])
            let client = try await served.operate("POST", "/1.0/revocations", ["subject": "portal"])
            #expect(client["still_works"]?.arrayValue?.map { $0["kind"] } == ["client"])
            _ = try await served.mint("+1555", ["app"], ["name": "phone"])
            for subject in ["'+1555", "phone", "j\u{FFFD}rgen"] {
                #expect(
                    try await served.operate("POST", "/1.0/revocations", ["subject": .string(subject)])["warnings"]?
                        .arrayValue?.count == 1)
            }
        }
    }

    @Test(
        "in a large cluster, the released route warns instead of scanning, and a plan lists a bounded number of entries"
    )
    func large() async throws {
        try await ServedMember.with { served in
            let key = try #require(served.member.view.state.signingKeys.keys.first)
            let now = served.member.time.roughSeconds
            try await withThrowingTaskGroup(of: Void.self) { group in
                for number in 0..<TypedRevocation.credentialsMax {
                    if number >= 100 { try await group.next() }
                    let token = RecordToken(
                        id: "t\(number)", name: "n", subject: "fleet", scopes: ["app"], keyID: key, issuedAt: now,
                        expiresAt: now + 3_600)
                    group.addTask {
                        _ = try await served.member.propose(
                            token, by: TrustStore.Actor(id: "a", method: "unix", address: nil), timeout: .seconds(60))
                    }
                }
                try await group.waitForAll()
            }
            let literal = try await served.operate("POST", "/1.0/revocations", ["subject": "other"])
            #expect(literal["still_works"] == nil && literal["warnings"]?.arrayValue?.count == 1)
            let planned = try await plan("fleet", served)
            #expect(
                planned["stops"]?.arrayValue?.count == PlanEntryFields.listedMax && planned["stops_count"] == 10_001)
        }
    }

    @Test("after all tokens are revoked, a new node secret works and a secret that is imported again does not")
    func importedSecrets() async throws {
        try await ServedMember.with { served in
            let kit = RoleKit(served: served)
            let old = Node(1)
            let new = Node(2)
            let id = try await served.operate("POST", "/1.0/keys/import", old.importing())["id"]?.stringValue ?? ""
            _ = try await served.operate(
                "POST", "/1.0/revocations", ["before": .integer(served.member.time.roughSeconds - 2)])
            _ = try await served.operate("DELETE", "/1.0/keys/\(id)?force=true")
            for node in [old, new] { _ = try await served.operate("POST", "/1.0/keys/import", node.importing()) }
            #expect(try await [kit.reason(old.adminToken), kit.reason(new.adminToken)] == ["token_revoked", nil])
        }
    }

    @Test("a revoked node secret cannot be imported again after rotations of the encryption key")
    func revokedSecretAfterRotation() async throws {
        try await ServedMember.with { served in
            let id = try await served.operate("POST", "/1.0/keys/import", Node(1).importing())["id"] ?? .null
            _ = try await served.operate("POST", "/1.0/revocations", ["key_id": id])
            for _ in 0..<2 { _ = try await served.operate("POST", "/1.0/cluster/data-key") }
            let again = try await served.send(
                "POST", "/1.0/keys/import", body: Node(1).importing().encodedString, over: ServedMember.root)
            #expect(again.status == 409, "\(again)")
            _ = try await served.operate("POST", "/1.0/keys/import", Node(2).importing())
        }
    }

    @Test("node tokens can be created again after their common subject is revoked")
    func nodeSubject() async throws {
        try await ServedMember.with { served in
            let caller = try ModelCaller(served, seed: 0)
            let create = try #require(ModelOperations.all["POST /rpc/v1"])
            let leaked = try #require(try await create(caller).first)
            _ = try await served.operate(
                "POST", "/1.0/revoke", ["text": .string(leaked.owner), "with_descendants": true])
            #expect(try await create(caller).count == 1)
            #expect(try await !leaked.works(at: served))
        }
    }

    @Test("a job can keep issuing its own successor, and any generation revokes the later ones", arguments: [0, 70])
    func succession(generation: Int) async throws {
        try await ServedMember.with { served in
            let caller = try ModelCaller(served, seed: 0)
            caller.pool = ["job"]
            for _ in 0..<75 {
                caller.kept.append(try #require(try await caller.certificate().first))
                caller.credential = caller.kept.last
            }
            caller.pool = ["worker"]
            let token = try #require(try await caller.token().first)
            _ = try await served.operate(
                "POST", "/1.0/revoke", ["text": .string(caller.kept[generation].id), "with_descendants": true])
            for credential in caller.kept[generation...] + [token] { #expect(try await !credential.works(at: served)) }
        }
    }
}
