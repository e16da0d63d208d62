import Notation
import Testing

@testable import TrustStore

@Suite("The stored form of a CA's revocations")
struct RevocationSetTests {
    /// Few byte values make the sets overlap, and make serial numbers look like marks, lengths and padding.
    private func serials(using random: inout SplitMix64) -> Set<[UInt8]> {
        let lengths = [1, 1, 2, 3, RevokedSerialsRecord.lengthMax - 1, RevokedSerialsRecord.lengthMax]
        return Set(
            (0..<Int.random(in: 0..<8, using: &random)).map { _ in
                let length = lengths[Int.random(in: lengths.indices, using: &random)]
                let first: UInt8 = [1, 2, 0xFF][Int.random(in: 0..<3, using: &random)]
                return [first] + Array(repeating: UInt8.random(in: 0...1, using: &random), count: length - 1)
            })
    }

    private func packed(_ serials: Set<[UInt8]>) -> [PackedSerials] {
        Dictionary(grouping: serials, by: \.count).sorted { $0.key < $1.key }.map { length, group in
            PackedSerials(length: length, bytes: group.sorted { $0.lexicographicallyPrecedes($1) }.flatMap(\.self))
        }
    }

    @Test("each serial number is read back with its most lasting reason")
    func roundTrip() {
        for seed in 0..<200 as Range<UInt64> {
            var random = SplitMix64(seed: seed)
            let crlCount = seed % 50 == 0 ? MergedCRLs.countMax : Int(seed % 4)
            let revoked = serials(using: &random)
            let compromised = serials(using: &random)
            let holds = (0..<crlCount).map { _ in serials(using: &random) }
            var set = RevocationSet()
            set.revoked = packed(revoked)
            set.compromised = packed(compromised)
            set.holds = holds.map(packed)

            let stored = set.stored
            let read = RevocationSet(stored: stored, crlCount: crlCount)
            #expect(stored.allSatisfy { $0.isAscending && $0.count > 0 }, "seed \(seed)")
            #expect(read.compromised == set.compromised, "seed \(seed)")
            #expect(read.revoked == packed(revoked.subtracting(compromised)), "seed \(seed)")
            #expect(
                read.holds == holds.map { packed($0.subtracting(revoked).subtracting(compromised)) }, "seed \(seed)")
            #expect(read.stored == stored, "seed \(seed)")
            let withoutLists = RevocationSet(stored: stored, crlCount: 0)
            #expect(withoutLists.all == packed(revoked.union(compromised).union(holds.joined())), "seed \(seed)")
        }
    }
}
