import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Encoding a proposal")
struct EncodedProposalTests {
    private func revocation(reasonBytes: Int) -> TrustStore.Proposal {
        let change = RevokeToken(tokenID: "token", expiresAt: nil, reason: String(repeating: "x", count: reasonBytes))
        return TrustStore.Proposal(
            requestID: RequestID(high: 1, low: 2), proposedAfter: .zero, actor: .system, change: change)
    }

    @Test("the leader gets the same proposal from a local caller as from another member")
    func sameProposal() throws {
        let original = revocation(reasonBytes: 10)
        let encoded = try EncodedProposal(original)
        #expect(encoded.proposal == original)
        #expect(try TrustStore.Proposal(decoding: encoded.bytes) == original)
    }

    @Test("a proposal that members cannot decode is rejected with the rule that it breaks")
    func undecodable() {
        let rule = "field \"reason\" must be 1 to \(StateLimits.textBytesMax) bytes"
        #expect(throws: ProposeError.refused(CommandRefusal(.invalid, rule))) {
            try EncodedProposal(revocation(reasonBytes: 100_000))
        }
    }

    @Test("a proposal beyond the size limit is rejected")
    func tooLarge() {
        #expect(throws: ProposeError.tooLarge) {
            try EncodedProposal(revocation(reasonBytes: TrustStore.Proposal.encodedBytesMax))
        }
    }
}
