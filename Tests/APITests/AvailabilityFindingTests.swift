import Health
import JOSE
import Testing

@Suite("The doctor's findings about stalled disks and detours")
struct AvailabilityFindingTests {
    /// Three voters, of which the first `count` have these fields.
    private func status(_ count: Int, _ fields: [String: JSON]) -> JSON {
        let members: [JSON] = (1...3).map { number in
            var member: JSONObject = ["name": .string("m\(number)"), "role": "voter", "state": "online"]
            member["hears"] = .strings((1...3).filter { $0 != number }.map { "m\($0)" })
            if number <= count { for (name, value) in fields { member[name] = value } }
            return .object(member)
        }
        return ["members": .array(members)]
    }

    private func outcomes(_ status: JSON) -> [Finding.Outcome?] {
        let findings = Diagnosis(now: 0).cluster(status)
        return ["quorum", "member m1"].map { check in findings.first { $0.check == check }?.outcome }
    }

    @Test("a voter with a stalled disk fails, and does not count for the quorum")
    func stalled() {
        let fields: [String: JSON] = ["trouble": "slow_disk", "disk_stalled": true]
        #expect(outcomes(status(1, fields)) == [.warning, .failure])
        #expect(outcomes(status(2, fields)) == [.failure, .failure])
    }

    @Test("slow disks are only a warning, also when the quorum waits for them")
    func slow() {
        #expect(outcomes(status(1, ["trouble": "slow_disk"])) == [.good, .warning])
        #expect(outcomes(status(2, ["trouble": "slow_disk"])) == [.warning, .warning])
    }

    @Test("a detour does not hide the broken link")
    func detour() {
        let status = status(1, ["reached_through": "m2", "hears": ["m2"]])
        #expect(outcomes(status) == [.failure, .warning])
        let findings = Diagnosis(now: 0).merging([], with: [DirectQuery(name: "m3", result: .status(status))])
        #expect(findings.map(\.detail) == ["cannot reach m1"])
    }
}
