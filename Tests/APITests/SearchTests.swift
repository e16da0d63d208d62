import Cluster
import Crypto
import EventLoop
import JOSE
import Testing

@testable import API

@Suite("Paging and searching long lists", .timeLimit(.minutes(30)))
struct SearchTests {
    @Test("paging revocations newest first returns the full list in reverse")
    func revocationsBackwards() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate(
                "POST", "/1.0/revocations",
                ["token_ids": .strings((0..<7).map { "token-\($0)-of-somebody" }), "reason": "Lost laptop"])
            _ = try await served.operate("POST", "/1.0/revocations", ["subject": "alice"])
            _ = try await served.operate("POST", "/1.0/revocations", ["token_id": "the-last-one-of-all"])
            let all = try await served.operate("GET", "/1.0/revocations").arrayValue ?? []
            #expect(all.count == 9)
            var found: [JSON] = []
            var before = ""
            while true {
                let page = try await served.operate("GET", "/1.0/revocations?limit=2&before=\(before)").arrayValue ?? []
                found += page
                guard page.count == 2, let id = page.last?["id"]?.stringValue else { break }
                before = id
            }
            #expect(found == all.reversed())
            let about = try await served.operate("GET", "/1.0/revocations?before=&about=LAPTOP").arrayValue ?? []
            #expect(about == all.filter { $0["reason"] == "Lost laptop" }.reversed())
            #expect(
                try await served.operate("GET", "/1.0/revocations?about=alic").arrayValue?.map { $0["subject"] } == [
                    "alice"
                ])
            for bad in ["before=x", "before=1&after=2", "about=a&after=x", "before=&limit=1001"] {
                #expect(
                    try await served.send("GET", "/1.0/revocations?\(bad)", over: ServedMember.root).status == 400,
                    "\(bad)")
            }
        }
    }

    @Test("a revocation's details show which members have applied it, and how long each took")
    func standing() async throws {
        try await ThreeMembers.with { members async throws in
            let served = members.served[0]
            let id = try #require(
                try await served.operate("POST", "/1.0/revocations", ["subject": "alice", "wait": "everywhere"])["id"]?
                    .stringValue)
            let one = try await served.operate("GET", "/1.0/revocations/\(id)")
            #expect(
                one["effective_everywhere"] == true && one["subject"] == "alice"
                    && one["members"]?.arrayValue?.count == 3, "\(one)")
            for member in one["members"]?.arrayValue ?? [] {
                #expect(member["reason"] == "applied" && member["after_ms"]?.integerValue != nil, "\(member)")
            }
            for other in members.served {
                #expect(try await other.send("GET", "/1.0/revocations/\(id)", over: ServedMember.root).status == 200)
            }
            for missing in ["1", "999999", "\(id).3", "x"] {
                #expect(
                    try await served.send("GET", "/1.0/revocations/\(missing)", over: ServedMember.root).status == 404,
                    "\(missing)")
            }
        }
    }

    @Test("paging the audit log newest first returns it in reverse, and a filter omits other entries")
    func auditBackwards() async throws {
        try await ServedMember.with { served async throws in
            for number in 0..<9 {
                _ = try await served.mint(
                    number % 3 == 0 ? "bob@corp" : "alice", ["read"], ["name": .string("n\(number)")])
            }
            let all = try await served.operate("GET", "/1.0/audit?limit=1000")["entries"]?.arrayValue ?? []
            func backwards(_ query: String) async throws -> [JSON] {
                var found: [JSON] = []
                var before = ""
                while true {
                    let page = try await served.operate("GET", "/1.0/audit?before=\(before)&\(query)")
                    found += page["entries"]?.arrayValue ?? []
                    guard let next = page["next_before"]?.integerValue else { return found }
                    before = String(next)
                }
            }
            // Each page reflects the state when it is requested, so it may include entries newer than `all`.
            let newest = all.last?["index"]
            #expect(
                try await backwards("limit=4").drop { $0["index"] != newest }.map { $0["index"] }
                    == all.reversed().map { $0["index"] })
            // The search includes the @ sign, because three letters alone sometimes occur in a random ID.
            let ofBob = try await backwards("limit=2&about=BOB%40")
            #expect(ofBob.compactMap { $0["summary"]?["name"]?.stringValue } == ["n6", "n3", "n0"])
            #expect(try await served.send("GET", "/1.0/audit?before=3&after=2", over: ServedMember.root).status == 400)
        }
    }

    @Test("expiries are filtered by project, and name a certificate's issuer on request")
    func expiriesByProject() async throws {
        try await ServedMember.with { served async throws in
            for (name, isRestricted, project) in [
                ("till", true, "shop"), ("pump", true, "shops"), ("root", false, "shop"),
            ] {
                let client = try TestClient(name)
                let pem = client.certificate.pem
                _ = try await served.operate(
                    "POST", "/1.0/certificates",
                    [
                        "type": "client", "name": .string("entry-\(name)"), "certificate": .string(pem),
                        "restricted": true, "projects": [.string(project)],
                    ])
                // An administrator has projects only if it was restricted before.
                if !isRestricted {
                    _ = try await served.operate(
                        "PATCH", "/1.0/certificates/\(client.fingerprint)", ["restricted": false])
                }
            }
            let page = try await served.operate("GET", "/1.0/expiries?with_project=shop&issuers=true")
            let items = page["items"]?.arrayValue ?? []
            #expect(page["total"] == 1 && items.map { $0["name"] } == ["entry-till"])
            #expect(items.first?["projects"] == ["shop"] && items.first?["issuer_name"] == "till")
            let plain = try await served.operate("GET", "/1.0/expiries?kind=certificate")["items"]?.arrayValue ?? []
            #expect(plain.map { $0["issuer_name"] } == [nil, nil, nil])
        }
    }

    @Test("expiries are listed soonest first, with weekly counts and without revoked credentials")
    func expiries() async throws {
        try await ServedMember.with { served async throws in
            var fingerprints: [String] = []
            for (name, days) in [("late", 30), ("soon", 3)] as [(String, Int64)] {
                let client = try TestClient(name, from: -10 * 86_400, through: days * 86_400)
                fingerprints.append(client.fingerprint)
                _ = try await served.operate(
                    "POST", "/1.0/certificates",
                    ["type": "client", "name": .string(name), "certificate": .string(client.certificate.pem)])
            }
            func names(_ query: String) async throws -> [String] {
                try await served.operate("GET", "/1.0/expiries?\(query)")["items"]?.arrayValue?.compactMap {
                    $0["name"]?.stringValue
                } ?? []
            }
            #expect(try await names("kind=certificate") == ["soon", "late"])
            let certificates = try await served.operate("GET", "/1.0/expiries?kind=certificate&limit=1")
            #expect(
                certificates["total"] == 2
                    && certificates["weeks"]?.arrayValue?.prefix(5) == [[0, 1], [0, 0], [0, 0], [0, 0], [0, 1]])
            let next = try #require(certificates["next_after"]?.stringValue)
            #expect(try await names("kind=certificate&limit=1&after=\(next)") == ["late"])
            let all = try await served.operate("GET", "/1.0/expiries")["items"]?.arrayValue ?? []
            let ends = all.map { $0["ends_at"]?.stringValue ?? "~" }
            #expect(
                ends == ends.sorted()
                    && Set(all.compactMap { $0["kind"]?.stringValue }).isSuperset(of: [
                        "certificate", "token", "key", "member", "cluster",
                    ]))
            #expect(all.first { $0["kind"] == "member" }?["renews"] == true)
            // A new token is listed immediately and does not affect the certificates.
            _ = try await served.mint("x", ["read"], ["name": "brandnew", "expires_in": 60])
            #expect(try await names("limit=1") == ["brandnew"])
            #expect(try await names("kind=certificate") == ["soon", "late"])
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(fingerprints[1])])
            #expect(try await names("about=SOON") == [])
            for bad in ["kind=x", "after=x", "limit=0"] {
                #expect(try await served.send("GET", "/1.0/expiries?\(bad)", over: ServedMember.root).status == 400)
            }
        }
    }
}
