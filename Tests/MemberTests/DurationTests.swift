import Cluster
import Testing

@Suite("Duration histograms")
struct DurationTests {
    @Test(
        "a quantile is at most 25% too high and never too low",
        arguments: [0, 1, 3, 4, 7, 8, 100, 1_023, 1_024, 999_999, 40_000_000] as [UInt64])
    func quantiles(microseconds: UInt64) throws {
        let counts = DurationCounts()
        counts.add(.microseconds(Int64(microseconds)))
        let told = try #require(counts.sample.quantile(0.5))
        #expect(told > microseconds && told <= max(microseconds + 1, microseconds * 5 / 4 + 1))
    }

    @Test("subtracting two samples gives what was added between them, and add and addAlone agree")
    func difference() {
        let counts = DurationCounts()
        let alone = DurationCounts()
        let lengths: [Duration] = [.microseconds(5), .milliseconds(2), .seconds(3), .seconds(1_000), .nanoseconds(-5)]
        counts.add(.seconds(1))
        let before = counts.sample
        for length in lengths {
            counts.add(length)
            alone.addAlone(length)
        }
        #expect(counts.sample - before == alone.sample && alone.sample.count == 5)
        #expect(DurationSample.zero.quantile(0.5) == nil)
    }

    @Test("histogram buckets are ascending and cumulative")
    func doublings() {
        let counts = DurationCounts()
        for length in [7, 8, 100, 9_000_000] as [Int64] { counts.add(.microseconds(length)) }
        let buckets = counts.sample.doublings
        #expect(buckets.first?.microseconds == 8 && buckets.first?.count == 1 && buckets.last?.count == 3)
        #expect(buckets.first { $0.microseconds == 128 }?.count == 3)
        #expect(
            zip(buckets, buckets.dropFirst()).allSatisfy { $0.microseconds < $1.microseconds && $0.count <= $1.count })
    }
}
