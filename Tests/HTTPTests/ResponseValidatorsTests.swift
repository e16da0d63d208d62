import HTTP
import HTTPTypes
import Testing

@Suite("Conditional requests")
struct ResponseValidatorsTests {
    @Test("a response is revalidated only if it is older than the second in which it was sent")
    func validators() {
        let modified = "Sun, 03 Jan 2027 10:00:00 GMT"
        var fields: HTTPFields = [.eTag: "\"1\"", .lastModified: modified, .date: "Sun, 03 Jan 2027 10:00:01 GMT"]
        #expect(ResponseValidators(of: fields)?.conditions == [.ifNoneMatch: "\"1\"", .ifModifiedSince: modified])
        fields[.date] = modified
        #expect(ResponseValidators(of: fields) == nil)
        #expect(ResponseValidators(of: [.date: modified]) == nil)
        #expect(ResponseValidators(of: [.eTag: "\"1\""])?.conditions == [.ifNoneMatch: "\"1\""])
    }
}
