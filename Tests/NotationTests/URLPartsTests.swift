import Notation
import Testing

@Suite("Splitting a URL")
struct URLPartsTests {
    @Test("the parts of a generated URL are the ones that it was built from")
    func roundTrip() throws {
        let hosts = [("h", "h"), ("CA.example", "CA.example"), ("10.0.0.1", "10.0.0.1"), ("[::1]", "::1")]
        let ports: [(text: String, value: UInt16?)] = [
            ("", 80), (":1", 1), (":65535", 65_535), (":0", nil), (":65536", nil), (":", nil),
        ]
        for (written, host) in hosts {
            for port in ports {
                for (rest, target) in [("", "/"), ("/", "/"), ("?a=b://c", "/?a=b://c"), ("/a:1/%20?x", "/a:1/%20?x")] {
                    let parts = try #require(URLParts("http://\(written)\(port.text)\(rest)"))
                    #expect(parts.scheme == "http" && parts.host == host && parts.port(default: 80) == port.value)
                    #expect(parts.target == target && parts.hasValidTarget)
                }
            }
        }
    }

    @Test("random text is split without a crash, and no character is lost")
    func randomText() throws {
        let pieces = ["[", "]", ":", "/", "?", "#", "@", "%", "1", "h", " ", "\u{301}", "\r\n", "://"]
        var random = SplitMix64(seed: 1)
        for _ in 0..<2_000 {
            var rest = "h"
            for _ in 0..<6 { rest += pieces.randomElement(using: &random) ?? "" }
            let parts = try #require(URLParts("http://" + rest))
            let authority = String(parts.authority)
            #expect(rest == authority + parts.target || rest == authority + String(parts.target.dropFirst()), "\(rest)")
            #expect(parts.host.utf8.count <= parts.authority.utf8.count && parts.port(default: 80) != 0)
            #expect(
                !parts.hasValidTarget
                    || parts.target.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "#") })
        }
    }
}
