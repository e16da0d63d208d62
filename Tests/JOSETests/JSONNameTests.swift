import JOSE
import Testing

@Suite("The names of a JSON object")
struct JSONNameTests {
    @Test("of one length, and with the same ends, are not taken for each other")
    func alike() throws {
        let object = try JWTClaims(parsing: Array(#"{"sab":"a","s\u0075b":"u","":"none"}"#.utf8)).object
        #expect(["sab", "sub", "sob", ""].map { object[$0]?.stringValue } == ["a", "u", nil, "none"])
    }
}
