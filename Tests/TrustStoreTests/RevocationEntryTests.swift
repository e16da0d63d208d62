import JOSE
import Raft
import Testing

@testable import TrustStore

/// Members that read one entry differently would differ for ever.
@Suite("Reading the entry of one revocation")
struct RevocationEntryTests {
    private static let usual = """
        {"v":1,"kind":"revoke_token","stamped_at_milliseconds":12,"request_id":"0123456789abcdeffedcba9876543210",\
        "proposed_after":3,"actor":{"id":"alice","method":"token","address":"[::1]:4"},\
        "body":{"token_id":"AAAAAAAAAAAAAAAAAAAAAA","expires_at":5,"reason":"a lost laptop"}}
        """

    /// - Returns: whether they were read quickly.
    @discardableResult private func expectAgreement(_ bytes: [UInt8]) -> Bool {
        let text = String(decoding: bytes, as: UTF8.self)
        #expect((try? Command(decoding: bytes)) == (try? Command(parsing: bytes)), "\(text)")
        #expect(
            (try? TrustStore.Proposal(decoding: bytes)) == (try? TrustStore.Proposal(parsing: bytes)), "\(text)")
        return RevocationEntry(bytes.span) != nil
    }

    @Test("what a member writes is read quickly, with and without each field that may be missing", arguments: 0..<8)
    func written(fields: Int) throws {
        let change = RevokeToken(
            tokenID: "j", expiresAt: fields & 1 == 0 ? nil : 5, reason: fields & 2 == 0 ? nil : "lost")
        let actor = Actor(id: "alice", method: "token", address: fields & 4 == 0 ? nil : "10.0.0.1:4")
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: .max, low: 10), proposedAfter: LogIndex(3), actor: actor, change: change)
        let command = Command(proposal, stampedAtMilliseconds: 12)
        #expect(expectAgreement(proposal.encode()) && expectAgreement(command.encode()))
        #expect(try Command(decoding: command.encode()) == command)
        #expect(RevocationEntry.stamped(proposal.encode(), atMilliseconds: 12) == command.encode())
    }

    @Test("a change that the leader dates is written anew, and not as it was proposed")
    func dated() throws {
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 1, low: 2), proposedAfter: LogIndex(3),
            actor: Actor(id: "alice", method: "token", address: nil),
            change: Revoke(.subject("bob", before: nil), reason: nil))
        let command = Command(proposal.revoking(upTo: 7), stampedAtMilliseconds: 12)
        try #require(command.proposal != proposal)
        #expect(command.encode(proposedAs: proposal.encode()) == command.encode())
    }

    @Test("with any byte in any place, or without one, it is what JSON reads")
    func everyByte() {
        let usual = Array(Self.usual.utf8)
        var quick = 0
        for place in usual.indices {
            for byte in UInt8.min...UInt8.max {
                var changed = usual
                changed[place] = byte
                if RevocationEntry(changed.span) != nil, expectAgreement(changed) { quick += 1 }
            }
            expectAgreement(Array(usual[..<place] + usual[(place + 1)...]))
            expectAgreement(Array(usual[...place] + usual[place...]))
            #expect(!expectAgreement(Array(usual[..<place])))
        }
        #expect(quick > 4_000)
    }

    @Test("what is beyond a bound, or of another form, is left to JSON")
    func others() {
        #expect(expectAgreement(Array(Self.usual.utf8)))
        let long = String(repeating: "x", count: JSONObjectReader.stringBytesMax + 1)
        for (part, other) in [
            (":12,", ":\(StateLimits.timeMillisecondsMax + 1),"), (":3,", ":\(LogIndex.max.rawValue + 1),"),
            (":5,", ":-5,"), (":5,", ":9223372036854775808,"), (":5,", ":null,"), ("alice", long), ("alice", "\u{E9}"),
            ("alice", #"\u0061"#), ("abcdef", "ABCDEF"), ("abcdef", "abcde"), ("}}", "}} "), ("}}", #"},"later":1}"#),
        ] {
            #expect(!expectAgreement(Array(Self.usual.replacing(part, with: other).utf8)), "\(other)")
        }
    }
}
