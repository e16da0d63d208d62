import Intake
import Notation
import Testing

@Suite("The encodings of a CRL")
struct RevocationListEncodingTests {
    @Test("base64 is decoded if it is bare, wrapped, saved as UTF-16 or inside cfssl's JSON")
    func base64() {
        var random = SplitMix64(seed: 1)
        for count in 1..<200 {
            let der = [0x30] + (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
            let text = Base64.encode(der)
            let cut = Int.random(in: 0...text.count, using: &random)
            let texts = [
                text, text + "\n", "\u{FEFF} \(text.prefix(cut))\r\n\(text.dropFirst(cut))\r\n",
                #"{"success":true,"result":"\#(text)","errors":[],"messages":[]}"#,
            ]
            let utf16: [UInt8] = [0xFF, 0xFE] + text.utf8.flatMap { [$0, 0] }
            for bytes in [der, utf16] + texts.map({ Array($0.utf8) }) {
                #expect(RevocationListEncoding.derOrPEM(bytes) == der)
            }
        }
    }

    @Test(
        "other text is left as it is",
        arguments: [
            "", "Gone", "MAA", #"{"result":null}"#, "-----BEGIN X509 CRL-----\nMAA=\n-----END X509 CRL-----\n",
            #"{"result":"MAA=","errors":["# + String(repeating: "0,", count: 64) + "0]}",
        ])
    func otherText(text: String) { #expect(RevocationListEncoding.derOrPEM(Array(text.utf8)) == Array(text.utf8)) }
}
