import JOSE
import Notation
import Raft
import Testing

@testable import TrustStore

@Suite("Parsing the identifiers in a command")
struct IdentifierParsingTests {
    /// Replaces, inserts or removes up to two characters.
    private func damaged(_ text: String, _ random: inout SplitMix64) -> String {
        let replacements: [String] = ["", ".", "..", "0", "9", "a", "g", "A", "-", "+", " ", "é", "\u{7F}", "٣"]
        var characters = text.map(String.init)
        for _ in 0..<Int.random(in: 0...2, using: &random) {
            let position = Int.random(in: characters.indices, using: &random)
            let kept = Bool.random(using: &random) ? characters[position] : ""
            characters[position] = kept + replacements[Int.random(in: replacements.indices, using: &random)]
        }
        return characters.joined()
    }

    /// The grammar of a step, as a regular expression.
    private func expectedStep(_ text: String) -> IssuanceTrace.Step? {
        let grammar = /([!-\-\/-~]{16})\.([0-9]+)\.([0-9]+)/.matchingSemantics(.unicodeScalar)
        guard let match = text.wholeMatch(of: grammar), let index = UInt64(match.2), let seconds = Int64(match.3),
            index <= LogIndex.max.rawValue
        else { return nil }
        return IssuanceTrace.Step(principal: String(match.1), index: LogIndex(index), seconds: seconds)
    }

    @Test("a step of a trace is accepted exactly if it follows the grammar", arguments: UInt64(0)..<4)
    func traceSteps(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let numbers: [UInt64] = [0, 7, 1_800_000_000, LogIndex.max.rawValue, UInt64(Int64.max), UInt64(Int64.max) + 1]
        var acceptedCount = 0
        for _ in 0..<500 {
            let index = numbers[Int.random(in: numbers.indices, using: &random)]
            let seconds = numbers[Int.random(in: numbers.indices, using: &random)]
            let text = damaged("AbCd-_0123456789.\(index).\(seconds)", &random)
            let expected = expectedStep(text)
            #expect(IssuanceTrace(json: [.string(text)])?.steps == expected.map { [$0] }, "\(text)")
            if expected != nil { acceptedCount += 1 }
        }
        #expect((50...450).contains(acceptedCount))
    }

    @Test("a request ID is read like a member ID", arguments: UInt64(0)..<4)
    func requestIDs(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var acceptedCount = 0
        for _ in 0..<500 {
            let text = damaged(RequestID(high: random.next(), low: random.next()).description, &random)
            let expected = MemberID(text).map { RequestID(high: $0.high, low: $0.low) }
            #expect(RequestID(text) == expected, "\(text)")
            if expected != nil { acceptedCount += 1 }
        }
        #expect((50...450).contains(acceptedCount))
    }
}
