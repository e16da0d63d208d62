import Notation
import Testing

@testable import Intake

@Suite("Serial numbers as tools print them")
struct SerialTextTests {
    @Test("every notation of a number has that number among its meanings", arguments: 0..<UInt64(50))
    func notations(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let count = Int.random(in: 1...16, using: &random)
        let octets =
            [UInt8.random(in: 1...255, using: &random)]
            + (1..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
        let pairs = octets.map { Hex.encode([$0]) }
        let decimal = String(octets.reduce(UInt128(0)) { $0 << 8 | UInt128($1) })
        let texts = [
            pairs.joined(), "serial=" + pairs.joined().uppercased(), "0x" + pairs.joined(), decimal,
            "00:" + pairs.joined(separator: ":"), pairs.joined(separator: "-"), pairs.joined(separator: " "),
        ]
        let expected = octets[0] < 0x80 ? octets : [0] + octets
        for text in texts { #expect(SerialText.meanings(of: text).contains(expected), "\(text)") }
    }

    @Test("other texts have no meaning")
    func others() {
        let tooLong = [String(repeating: "f", count: 42), String(repeating: "0", count: SerialText.bytesMax + 1)]
        for text in ["", ":", "0x", "laptop", "１２", "12.5"] + tooLong { #expect(SerialText.meanings(of: text) == []) }
        #expect(SerialText.meanings(of: "0x10") == [[0x10]] && SerialText.meanings(of: "10") == [[0x10], [10]])
    }
}
