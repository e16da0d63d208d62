import TestTraits
import Testing

@Suite("The lives of CAs, CRLs and certificates")
struct AuthorityModelTests {
    private static let rareSituations = [
        "lost revocations", "moved CRLs", "released holds", "accepted removals", "revocations by file", "undos",
        "additions of revoked CAs", "removals of revoked CAs", "removals that revoke",
    ]

    private func run(_ seeds: Range<UInt64>, requiring rareSituations: [String] = []) throws {
        var counts: [String: Int] = [:]
        for seed in seeds {
            let further: [AuthorityHistory.Renewals] = seed % 5 == 2 ? [.newKey] : seed % 5 > 2 ? [.otherTools] : []
            for renewals in [.plain] + further {
                let judge = try AuthorityJudge(seed: seed, renewals: renewals)
                for violation in judge.violations.values { Issue.record("seed \(seed), \(renewals), \(violation)") }
                counts.merge(judge.counts, uniquingKeysWith: +)
            }
        }
        for situation in ["accepted", "rejected", "serialRevoked", "authorityRevoked", "onHold", "stopped", "tokens"] {
            #expect(counts[situation, default: 0] > 3 * seeds.count, "too few clients were \(situation)")
        }
        #expect(counts["deltas", default: 0] > seeds.count, "too few CAs had a delta CRL")
        #expect(counts["new keys", default: 0] > 0, "no CA had a new key without a CRL")
        for situation in rareSituations {
            #expect(counts[situation, default: 0] > seeds.count / 100, "too few \(situation)")
        }
    }

    @Test("revocations last, lockouts are announced, and every display agrees with the verdict", .slow)
    func someSeeds() throws { try run(0..<15) }

    @Test("every rule holds for 500 seeds", .long, arguments: [0, 125, 250, 375] as [UInt64])
    func manySeeds(first: UInt64) throws { try run(first..<first + 125, requiring: Self.rareSituations) }
}
