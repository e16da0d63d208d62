import Notation

/// Generates the same numbers for the same seed.
struct SeededRandom {
    private var generator: SplitMix64

    /// - Parameter purpose: Separates the streams of one seed.
    init(seed: UInt64, purpose: UInt64) { generator = SplitMix64(seed: seed &* 0x2545_F491_4F6C_DD1D ^ purpose << 56) }

    mutating func next() -> UInt64 { generator.next() }

    mutating func int(in range: ClosedRange<Int>) -> Int { range.lowerBound + Int(next() % UInt64(range.count)) }

    mutating func chance(percent: Int) -> Bool { int(in: 0...99) < percent }

    mutating func milliseconds(in range: ClosedRange<Int>) -> Duration { .milliseconds(int(in: range)) }

    mutating func pick<Element>(_ elements: [Element]) -> Element? {
        elements.isEmpty ? nil : elements[int(in: 0...elements.count - 1)]
    }
}

/// A small hash that has the same value in every process, unlike `Hasher`.
struct StableHash {
    private(set) var value: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func mix(_ word: some BinaryInteger) {
        value = (value ^ UInt64(truncatingIfNeeded: word)) &* 0x0000_0100_0000_01B3
        value ^= value >> 29
    }

    mutating func mix(bytes: some Sequence<UInt8>) { for byte in bytes { mix(byte) } }

    func bytes(count: Int) -> [UInt8] { (0..<count).map { UInt8(truncatingIfNeeded: value >> UInt64($0 % 8 * 8)) } }
}
