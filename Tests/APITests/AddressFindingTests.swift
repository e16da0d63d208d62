import JOSE
import Notation
import Testing

@testable import Health

@Suite("The doctor's findings about addresses, and the reasons to keep waiting")
struct AddressFindingTests {
    private let diagnosis = Diagnosis(now: 0)

    private func problems(_ addresses: [Int: String]) -> [String] {
        let status = LinkedVoters(count: 3, addresses: addresses).status(on: 1)
        return diagnosis.cluster(status).filter { $0.check.hasPrefix("address of") }.map {
            "\($0.check): \($0.outcome)"
        }
    }

    @Test(
        "a local address is a warning among machines",
        arguments: ["127.0.1.1:1", "localhost:1", "[::1]:1", "0.0.0.0:1"])
    func local(address: String) { #expect(problems([2: address]) == ["address of m2: warning"]) }

    @Test("a shared address is a warning, but a cluster on one machine gets none")
    func shared() {
        #expect(problems([2: "10.0.0.1:8443"]) == ["address of m1: warning", "address of m2: warning"])
        #expect(problems([1: "127.0.0.1:1", 2: "127.0.0.1:2", 3: "localhost:3"]) == [])
        #expect(problems([2: "127.example.com:1"]) == [])
    }

    @Test(
        "a member that was not found at its address never passes, and only its own status makes a broken link a failure",
        arguments: [
            (.identified, .good, .warning), (.otherResponder("m1"), .warning, .warning),
            (.failed(reason: "refused"), .warning, .warning), (.inconclusive(reason: "refused"), .skipped, .warning),
        ] as [(DirectQuery.Result, Finding.Outcome, Finding.Outcome)])
    func merging(result: DirectQuery.Result, whenLinked: Finding.Outcome, whenBroken: Finding.Outcome) {
        func outcome(_ voters: LinkedVoters, _ result: DirectQuery.Result) -> Finding.Outcome? {
            let reported = diagnosis.hearing(voters.status(on: 1))
            return diagnosis.merging(reported, with: [DirectQuery(name: "m2", result: result)])
                .first { $0.check == "seen from m2" }?.outcome
        }
        let broken = LinkedVoters(count: 3, broken: [[2, 3]])
        #expect(outcome(LinkedVoters(count: 3), result) == whenLinked)
        #expect(outcome(broken, result) == whenBroken)
        #expect(outcome(broken, .status(broken.status(on: 2))) == .failure)
    }

    @Test("a replica does not pass for a voter that it knows only from relayed reports")
    func relayed() {
        let status: JSON = [
            "members": [
                ["name": "m1", "role": "voter", "state": "online"], ["name": "m2", "role": "voter", "state": "online"],
                ["name": "m4", "role": "replica", "state": "online", "hears": ["m1"]],
            ]
        ]
        let findings = diagnosis.merging([], with: [DirectQuery(name: "m4", result: .status(status))])
        #expect(findings.map(\.outcome) == [.warning] && findings.map(\.detail) == ["cannot reach m2"])
    }

    @Test("failures, an unknown quorum and an unannounced address block the wait, but other warnings do not")
    func blocking() {
        let outcomes: [(String, Finding.Outcome)] = [
            ("member m3", .failure), ("quorum", .skipped), ("new address", .warning), ("quorum", .warning),
            ("seen from m2", .warning), ("clock of m2", .skipped),
        ]
        let findings = outcomes.map { Finding(check: $0.0, outcome: $0.1, detail: "") }
        #expect(Obstacle.among(findings).map(\.subject) == ["member m3", "quorum", "new address"])
    }

    @Test("only a signing key that is due blocks the wait")
    func keys() {
        let keys: JSON = [
            ["id": "due", "state": "pending", "activate_after": .null], ["id": "active", "state": "active"],
            ["id": "later", "state": "pending", "activate_after": .string(RFC3339.text(1_120))],
        ]
        #expect(Obstacle.pendingKeys(keys, now: 1_000).map(\.subject) == ["signing key due"])
    }

    @Test("a missing voter is explained by its unused join token")
    func missing() {
        let status = LinkedVoters(count: 2).status(on: 1)
        #expect(Obstacle.missingVoters(status, expected: 2, invited: ["m3"]) == nil)
        let text = Obstacle.missingVoters(status, expected: 3, invited: ["m3"])?.description ?? ""
        #expect(text.contains("has 2 of 3 (m1, m2)") && text.contains("no machine has joined as m3"))
    }
}
