import JOSE
import Testing

@Suite("The limit on the number of JSON values")
struct JSONValueLimitTests {
    @Test("containers count as values, and names do not")
    func boundary() throws {
        let text = Array(#"{"a":[1,{},"x"],"b":null}"#.utf8)
        #expect(try JSON(parsing: text, valuesMax: 6) == JSON(parsing: text))
        #expect(throws: JSONError(problem: .tooManyValues, offset: 20)) { try JSON(parsing: text, valuesMax: 5) }
    }

    @Test("parsing stops at the limit, before a later syntax error")
    func stopsEarly() {
        #expect(throws: JSONError(problem: .tooManyValues, offset: 5)) {
            try JSON(parsing: Array("[1,2,3,!".utf8), valuesMax: 3)
        }
    }
}
