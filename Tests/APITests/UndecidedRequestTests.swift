import HTTPTypes
import Health
import JOSE
import Notation
import Testing

@testable import API

@Suite("A member that cannot decide", .timeLimit(.minutes(30)))
struct UndecidedRequestTests {
    @Test("no OAuth route blames a valid client for the member's staleness", arguments: ["refuse", "serve"])
    func oauthRoutes(policy: String) async throws {
        try await StaleMember.with(policy: policy) { served -> JSON in
            try await served.operate("POST", "/1.0/clients", ["name": "app", "scopes": ["admin"]])
        } check: { served, client in
            let id = try #require(client["client_id"]?.stringValue)
            let secret = try #require(client["client_secret"]?.stringValue)
            let form = "Content-Type: application/x-www-form-urlencoded"
            let basic = "Authorization: Basic \(Base64.encode(Array("\(id):\(secret)".utf8)))"
            for path in ["/oauth2/token", "/oauth2/introspect", "/oauth2/revoke"] {
                let body = "grant_type=client_credentials&token=\(served.adminToken)"
                for (fields, more) in [([form, basic], ""), ([form], "&client_id=\(id)&client_secret=\(secret)")] {
                    let response = try await served.send("POST", path, body: body + more, fields: fields)
                    #expect(response.status == 503, "\(path): \(response)")
                }
            }
            #expect(served.handler.settings.counters.undecidedCount >= 6)
        }
    }

    @Test("the doctor's advice depends on whether a majority is online", arguments: ["online", "offline"])
    func advice(others: String) {
        let members: [JSON] = ["online", others, others].map {
            ["name": "m", "role": "voter", "state": .string($0), "trouble": "slow_disk"]
        }
        let findings = Diagnosis(now: 0).cluster(["log_ahead_ms": .null, "members": .array(members)])
        func advice(_ check: String) -> String { findings.first { $0.check == check }?.advice ?? "" }
        #expect(advice("leader").contains(others == "online" ? "disks" : "start the offline"))
        #expect(advice("cluster's time").contains(others == "online" ? "ntp" : "DNS"))
        #expect(advice("member m").contains("disk"))
    }
}
