import Notation

/// SplitMix64, so that a seed gives the same faults and the same mix of calls.
struct Randomness: RandomNumberGenerator {
    private var generator: SplitMix64

    init(seed: UInt64) { generator = SplitMix64(seed: seed &* 0x9e37_79b9_7f4a_7c15 ^ 0x2545_f491_4f6c_dd1d) }

    mutating func next() -> UInt64 { generator.next() }

    mutating func below(_ bound: Int) -> Int { Int(next() % UInt64(max(1, bound))) }
    mutating func between(_ low: Double, _ high: Double) -> Double { low + Double(next() % 10_000) / 10_000 * (high - low) }
}
