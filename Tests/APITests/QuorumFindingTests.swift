import JOSE
import Notation
import Testing

@testable import Health

/// Voters with some broken links, as each of them reports them.
struct LinkedVoters {
    let count: Int
    var broken: Set<Set<Int>> = []
    var addresses: [Int: String] = [:]

    func isLinked(_ first: Int, _ second: Int) -> Bool { first != second && !broken.contains([first, second]) }

    func status(on own: Int) -> JSON {
        let members: [JSON] = (1...count).map { number in
            [
                "name": .string("m\(number)"), "role": "voter",
                "state": number == own || isLinked(own, number) ? "online" : "offline",
                "hears": .strings((1...count).filter { isLinked(number, $0) }.map { "m\($0)" }),
                "addresses": [.string(addresses[number] ?? "10.0.0.\(number):8443")],
            ]
        }
        return ["members": .array(members)]
    }

    func quorum(on own: Int) -> Finding { Diagnosis(now: 0).quorum(ListedMember.all(in: status(on: own))) }

    /// Tries every order of the logs' lengths. A candidate gets the votes of its neighbors with shorter logs.
    func alwaysElectsLeader(without failed: Set<Int>) -> Bool {
        func elects(shorter: [Int], remaining: Set<Int>) -> Bool {
            guard !remaining.isEmpty else { return false }
            return remaining.allSatisfy { next in
                let votes = 1 + shorter.count { isLinked($0, next) }
                return votes > count / 2 || elects(shorter: shorter + [next], remaining: remaining.subtracting([next]))
            }
        }
        return elects(shorter: [], remaining: Set(1...count).subtracting(failed))
    }
}

@Suite("The doctor's verdict about the quorum")
struct QuorumFindingTests {
    private static func pairs(_ count: Int) -> [Set<Int>] {
        (1...count).flatMap { first in (1..<first).map { [$0, first] } }
    }

    @Test("the number of voters that may fail is exact for every set of broken links", arguments: [3, 4, 5])
    func exact(count: Int) {
        let pairs = Self.pairs(count)
        for selection in 0..<(1 << pairs.count) {
            let broken = pairs.indices.filter { selection & (1 << $0) != 0 }.map { pairs[$0] }
            let voters = LinkedVoters(count: count, broken: Set(broken))
            let survivesOne = (1...count).allSatisfy { voters.alwaysElectsLeader(without: [$0]) }
            let survivesTwo = pairs.allSatisfy(voters.alwaysElectsLeader)
            let expected = survivesTwo ? 2 : survivesOne ? 1 : 0
            let findings = (1...count).map(voters.quorum)
            // A voter does not know of another that neither it nor any of its neighbors reaches.
            let informed = findings.filter { $0.detail.hasPrefix("\(count) of") }
            for finding in findings {
                let claimed = finding.detail.firstMatch(of: /(\d) may fail/).flatMap { Int($0.1) } ?? 0
                #expect(informed.contains(finding) ? claimed == expected : claimed <= expected, "\(broken): \(finding)")
            }
            #expect(informed.allSatisfy { $0 == informed.first }, "\(broken)")
        }
    }

    @Test("a broken link among three voters fails on each of them, and names the pair", arguments: 1...3)
    func triangle(own: Int) {
        let finding = LinkedVoters(count: 3, broken: [[2, 3]]).quorum(on: own)
        #expect(finding.outcome == .failure)
        #expect(
            finding.detail
                == "3 of 3 voters online, 2 needed: none may fail, because there is no connection between m2 and m3")
    }

    @Test("a broken link that leaves a voter to spare is only a warning")
    func five() {
        #expect(LinkedVoters(count: 5).quorum(on: 1).outcome == .good)
        let finding = LinkedVoters(count: 5, broken: [[2, 3]]).quorum(on: 1)
        #expect(finding.outcome == .warning && finding.detail.contains("only 1 may fail"))
    }

    @Test("links that no voter has reported are not assumed to work")
    func unreported() {
        let members: [JSON] = (1...3).map { ["name": .string("m\($0)"), "role": "voter", "state": "online"] }
        let status: JSON = ["members": .array(members)]
        func outcome(_ status: JSON) -> Finding.Outcome {
            Diagnosis(now: 0).quorum(ListedMember.all(in: status)).outcome
        }
        #expect(outcome(status) == .skipped && Diagnosis.mayBeOutdated(status, queries: []))
    }

    @Test("a response with more voters than Raft allows is judged in bounded time, and not as healthy")
    func tooMany() { #expect(LinkedVoters(count: 64).quorum(on: 1).outcome != .good) }
}
