import Cluster
import Health
import JOSE
import Testing

@testable import API

@Suite("The doctor's checks of the deployment")
struct DeploymentFindingsTests {
    @Test(
        "the peer list is reported only if the voters that it lacks have a quorum",
        arguments: [([1], 3, true), ([1, 2], 3, false), ([1, 2, 3], 5, false), ([1, 2], 5, true), ([9], 3, false)])
    func peerList(listed: [Int], voters: Int, isReported: Bool) {
        let finding: Finding? = DeploymentFindings.peerList(
            listed.map { "P\($0):1" }, voters: (1...voters).map { ("p\($0)", ["p\($0):1"]) })
        #expect((finding != nil) == isReported)
    }

    @Test("a previous member that may still accept tokens is a failure")
    func previous() {
        #expect(RecoveryFindings.previous(PreviousMember(name: "p1", isSuperseded: false)).outcome == .failure)
        #expect(RecoveryFindings.previous(PreviousMember(name: "p1", isSuperseded: true)).outcome == .warning)
    }

    @Test("a verifier is to be wiped only if it cannot follow", arguments: [false, true])
    func previousVerifier(isSuperseded: Bool) {
        var member = PreviousMember(name: "v1", isSuperseded: isSuperseded)
        func advisesWipe() -> Bool { RecoveryFindings.previous(member).advice.contains("wipe") }
        #expect(advisesWipe(), "a voter or a replica")
        member.isVerifier = true
        #expect(!advisesWipe())
        member.needsNewToken = true
        #expect(advisesWipe() == isSuperseded)
    }

    @Test(
        "the quorum counts only voters that can commit",
        arguments: [
            (["storage"], "warning", "failure"), (["recovering"], "warning", "warning"),
            (["storage", "storage"], "failure", "failure"), (["out_of_service"], "ok", "failure"),
        ])
    func quorum(troubles: [String], quorum: String, member: String) {
        let members: [JSON] = (0..<3).map { number in
            [
                "name": .string("m\(number)"), "role": "voter", "state": "online",
                "trouble": number < troubles.count ? .string(troubles[number]) : .null,
                "hears": .strings((0..<3).filter { $0 != number }.map { "m\($0)" }),
            ]
        }
        let findings: [Finding] = Diagnosis(now: 0).cluster(["members": .array(members)])
        #expect(findings.first { $0.check == "quorum" }?.outcome.rawValue == quorum)
        #expect(findings.first { $0.check == "member m0" }?.outcome.rawValue == member)
    }
}
