import JOSE
import Notation
import Testing

@Suite("A cached JWS header")
struct KnownHeaderTests {
    @Test("the cached header does not affect parsing of a token with one byte changed, added or removed")
    func sameResult() throws {
        let token = Array((Base64URL.encode(Array(#"{"alg":"ES256","kid":"one"}"#.utf8)) + ".e30.AAAA").utf8)
        let known = KnownHeader(of: try JWSCompact(parsing: token.span), token.span)
        for place in token.indices {
            for replacement in [[token[place]], [token[place] ^ 1], [token[place], UInt8(ascii: "A")], []] {
                var other = token
                other.replaceSubrange(place...place, with: replacement)
                let with = try? JWSCompact(parsing: other.span, known: known)
                let without = try? JWSCompact(parsing: other.span)
                #expect(with == without, "at \(place)")
            }
        }
    }
}
