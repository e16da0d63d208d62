import Bodies
import HTTP
import HTTPTypes
import Health
import JOSE
import Testing

@testable import Commands

@Suite("Members of an unsupported version")
struct MemberVersionTests {
    private func isSent(_ method: HTTPRequest.Method, _ target: String, to version: String) -> Bool {
        let server = Body<ServerFields> { $0.environment = Body { $0.serverVersion = version } }
        return (try? Remote.requireSupport(of: ClientRequest(method: method, target: target), by: server)) != nil
    }

    @Test(
        "they get no change and no filter, but can verify a token, save a backup and show their status",
        arguments: [
            (.post, "/1.0/authorities?dry_run=true", false), (.delete, "/1.0/roles/shop", false),
            (.get, "/1.0/tokens?status=revoked", false), (.post, "/1.0/tokens/verify", true),
            (.post, "/1.0/snapshot", true), (.get, "/1.0/cluster/status", true),
        ] as [(HTTPRequest.Method, String, Bool)])
    func requests(method: HTTPRequest.Method, target: String, isAllowed: Bool) {
        #expect(isSent(method, target, to: "0.7.0") == isAllowed)
        #expect(["0.8.0", "0.10.0", "1.0.0"].allSatisfy { isSent(method, target, to: $0) })
    }

    @Test("the doctor names them, and advises neither a recovery nor a removal")
    func doctor() {
        let members: [JSON] = [
            ["name": "m1", "role": "voter", "state": "online", "hears": []],
            ["name": "m2", "role": "voter", "state": "offline", "unsupported": true],
            ["name": "m3", "role": "voter", "state": "offline", "unsupported": true],
        ]
        let status: JSON = ["members": .array(members)]
        let diagnosis = Diagnosis(now: 0)
        let problems = (diagnosis.cluster(status) + diagnosis.hearing(status)).filter { $0.outcome == .failure }
        #expect(problems.map(\.check) == ["leader", "quorum", "versions"])
        #expect(problems.allSatisfy { $0.advice.hasPrefix("upgrade") })
        #expect(problems.last?.detail.hasSuffix("m2, m3") == true)
        let direct = diagnosis.merging([], with: [DirectQuery(name: "m1", result: .status(status))])
        #expect(direct.map(\.outcome) == [.good])
    }

    @Test("an unsupported verifier does not hide a lost quorum")
    func lostQuorum() {
        let members: [JSON] = [
            ["name": "m1", "role": "voter", "state": "online", "hears": []],
            ["name": "m2", "role": "voter", "state": "offline"],
            ["name": "v3", "role": "replica", "verifier": true, "state": "offline", "unsupported": true],
        ]
        let quorum = Diagnosis(now: 0).cluster(["members": .array(members)]).first { $0.check == "quorum" }
        #expect(quorum?.outcome == .failure && quorum?.advice.hasPrefix("start the offline voters") == true)
    }
}
