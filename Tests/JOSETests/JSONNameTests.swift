import JOSE
import Testing

@Suite("JSON object member names")
struct JSONNameTests {
    @Test("names with the same length and the same first and last bytes are distinguished")
    func alike() throws {
        let object = try JWTClaims(parsing: Array(#"{"sab":"a","s\u0075b":"u","":"none"}"#.utf8)).object
        #expect(["sab", "sub", "sob", ""].map { object[$0]?.stringValue } == ["a", "u", nil, "none"])
    }
}
