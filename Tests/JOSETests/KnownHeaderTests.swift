import JOSE
import Notation
import Testing

@Suite("A header that was read before")
struct KnownHeaderTests {
    @Test("it changes nothing of how a token is read that differs in one byte, or has one more or less")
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
