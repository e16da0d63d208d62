import Testing

@testable import MemberCore

@Suite("How often a member confirms that it is up to date")
struct FreshnessPaceTests {
    @Test("the period scales with the staleness bound, and an unconfirmed replica retries five times as often")
    func pace() {
        for bound in [Int64(1_000), 5_000, 600_000] {
            let voter = Reads.freshnessPeriod(bound: bound, age: bound, isReplica: false)
            let replica = Reads.freshnessPeriod(bound: bound, age: 0, isReplica: true)
            #expect(voter * 10 == .milliseconds(bound) && replica * 6 <= .milliseconds(bound))
            #expect(Reads.freshnessPeriod(bound: bound, age: bound / 2, isReplica: true) * 5 == replica)
            #expect(
                Reads.freshnessPeriod(bound: bound, age: nil, isReplica: true) * 5 == replica,
                "one that starts has to wait for it")
        }
    }
}
