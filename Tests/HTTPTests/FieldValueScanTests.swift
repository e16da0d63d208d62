import Testing

@testable import HTTP

@Suite("HTTP header values")
struct FieldValueScanTests {
    @Test("any control character except tab is rejected at any position", arguments: [1, 7, 16, 33, 77])
    func controlCharacters(count: Int) {
        let forbidden = (UInt8(0)..<0x20).filter { $0 != 9 } + [0x7F]
        for place in 1...count {
            var line: [UInt8] = [0] + repeatElement(UInt8(ascii: "a"), count: count) + [0]
            let refused = (UInt8.min...UInt8.max).filter { byte in
                line[place] = byte
                return !line.span.areFieldValueCharacters(1..<count + 1)
            }
            #expect(refused == forbidden, "at \(place)")
        }
    }
}
