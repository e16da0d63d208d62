import Notation
import TestTraits
import Testing

@testable import Storage

@Suite("Row bundle encoding")
struct RowBundleTests {
    private struct Pair: Equatable {
        let key: [UInt8]
        let value: [UInt8]
    }

    private static func bundle(_ pairs: [Pair]) -> RowBundle {
        var bundle = RowBundle()
        for pair in pairs { bundle.append(key: pair.key.span, value: pair.value.span) }
        return bundle
    }

    private static func pairs(in bytes: [UInt8]) -> [Pair]? {
        var pairs: [Pair] = []
        let isWhole = RowBundle.read(bytes.span) { key, value in
            pairs.append(Pair(key: key.indices.map { key[$0] }, value: value.indices.map { value[$0] }))
        }
        return isWhole ? pairs : nil
    }

    /// Uses few distinct bytes, so that rows match in many places. Some values contain their key.
    private static func samples(_ random: inout SplitMix64) -> [Pair] {
        func bytes(_ countMax: Int) -> [UInt8] {
            (0..<Int.random(in: 0...countMax, using: &random)).map { _ in UInt8.random(in: 0...2, using: &random) }
        }
        return (0..<20).map { number in
            let key = bytes(20)
            return Pair(key: key, value: number % 3 == 0 ? bytes(300) : bytes(20) + key + bytes(number % 2 * 200))
        }
    }

    @Test("rows round-trip with any bytes and lengths", arguments: 0..<UInt64(10))
    func roundTrip(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let pairs = Self.samples(&random)
        let bytes = Self.bundle(pairs).encoded
        #expect(Self.pairs(in: bytes) == pairs)
        #expect(RowBundle(decoding: bytes.span)?.encoded == bytes)
    }

    @Test("the stored format does not change")
    func form() {
        let pairs = [("abcdefgh", "<abcdefgh>1"), ("abcdefgX", "<abcdefgX>1"), ("k", "<abcde")].map {
            Pair(key: Array($0.0.utf8), value: Array($0.1.utf8))
        }
        let first: [UInt8] = [11, 1, 8, 0, 11] + "<abcdefgh>1".utf8
        let second: [UInt8] = [11, 1, 8, 8, 3] + "X>1".utf8
        let third: [UInt8] = [6, 6, 1, 6, 1] + "k".utf8
        #expect(Self.bundle(pairs).encoded == first + second + third)
        #expect(Self.pairs(in: first + second + third) == pairs)
    }

    @Test("a key does not match a longer key that starts with it")
    func wholeKey() {
        let long = Pair(key: [1, 2], value: [7])
        var bundle = Self.bundle([long, Pair(key: [1], value: [8])])
        let key: [UInt8] = [1]
        let found = (0..<2).map { _ in bundle.change(key: key.span, to: nil) }
        #expect(found == [true, false])
        #expect(Self.pairs(in: bundle.encoded) == [long])
    }

    @Test(
        "an encoding that refers to missing data is rejected",
        arguments: [
            // The cases are: truncated input, a copy from a row before the first, more bytes than the row's length, a
            // row of 256 MiB, and an unterminated number.
            [2, 0, 1, 0, 2, 9], [2, 0, 1, 1, 1, 9], [1, 0, 1, 0, 2, 9, 9], [0xFF, 0xFF, 0xFF, 0x7F, 0, 0, 0, 1, 9],
            [UInt8](repeating: 0xFF, count: 20),
        ] as [[UInt8]])
    func malformed(bytes: [UInt8]) {
        #expect(Self.pairs(in: bytes) == nil)
        #expect(RowBundle(decoding: bytes.span) == nil)
    }

    @Test("a small input cannot expand beyond the size limit", .slow, arguments: [0, 1])
    func unfolding(rowsBeyond: Int) {
        let rowBytes = 1 << 20
        let length: [UInt8] = [0x80, 0x80, 0x40]
        let head: [UInt8] = length + [0, 0]
        var bytes = head + [0] + length
        bytes += [UInt8](repeating: 7, count: rowBytes)
        for _ in 1..<RowBundle.bytesMax / rowBytes + rowsBeyond { bytes += head + length + [0] }
        let isRead = RowBundle.read(bytes.span) { _, _ in }
        let isDecoded = RowBundle(decoding: bytes.span) != nil
        #expect([isRead, isDecoded] == [rowsBeyond == 0, rowsBeyond == 0])
    }

    @Test("corrupt input never traps, and both readers agree on it", arguments: 0..<UInt64(4))
    func mutations(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let sound = Self.bundle(Self.samples(&random)).encoded
        for _ in 0..<100 {
            var bytes = sound
            bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random)
            #expect(RowBundle(decoding: bytes.span).flatMap { Self.pairs(in: $0.encoded) } == Self.pairs(in: bytes))
        }
    }
}
