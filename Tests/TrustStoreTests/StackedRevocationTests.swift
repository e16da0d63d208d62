import HashTreeCollections
import Notation
import Raft
import Testing

@testable import TrustStore

@Suite("Several revocations of one subject")
struct StackedRevocationTests {
    private static let key = RevocationTarget.name(ofSubject: "cart")

    private static func log(level: Int64, cutoffs: [Int64]) -> Log {
        var log = Log.founded(level: level)
        for cutoff in cutoffs { log.apply(Revoke(.subject("cart", before: cutoff), reason: nil)) }
        return log
    }

    @Test("undoing them in any order leaves the widest remaining one in effect", arguments: UInt64(0)..<12)
    func undo(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var cutoffs = Array(Int64(1)...5).shuffled(using: &random)
        var log = Self.log(level: 4, cutoffs: cutoffs + cutoffs)
        cutoffs.shuffle(using: &random)
        while let cutoff = cutoffs.popLast() {
            let record = try #require(log.state.broadRevocations.values.first { $0.target.before == cutoff })
            log.apply(WithdrawRevocation(id: record.id))
            #expect(log.state.broadRevocations[Self.key]?.target.before == cutoffs.max())
            #expect(try log.reloaded() == log.state)
        }
    }

    @Test("one author's revocations are bounded, and older members keep only the widest")
    func limits() {
        let cutoffs = Array(Int64(1)...40)
        #expect(
            Self.log(level: 4, cutoffs: cutoffs).state.broadRevocations.count == StackedRevocations.countPerAuthorMax)
        #expect(Self.log(level: 3, cutoffs: cutoffs).state.broadRevocations.values.map(\.target.before) == [40])
    }
}
