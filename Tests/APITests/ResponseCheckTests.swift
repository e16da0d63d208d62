import Bodies
import HTTP
import HTTPTypes
import JOSE
import Testing

@testable import API

@Suite("The check of responses against their schemas")
struct ResponseCheckTests {
    private static let schema: Schema = .component(
        "Sample", "A sample.",
        [
            .required("id", .string), .optional("ends_at", .nullable(.time)), .optional("state", .values(["on"])),
            .optional("parts", .array(.object([.required("size", .integer)]))), .optional("labels", .map(.strings)),
            .optional("audience", .either([.string, .strings])),
        ])

    @Test(
        "each kind of mismatch is reported with its place",
        arguments: [
            (
                #"{"id":"a","ends_at":null,"state":"on","parts":[{"size":1}],"labels":{"a":["b"]},"audience":["c"]}"#,
                nil
            ),
            (#"{"id":"a","extra":1}"#, "body.extra is not declared"),
            ("{}", "body.id is missing"),
            (#"{"id":null}"#, "body.id is null"),
            (#"{"id":"a","ends_at":"soon"}"#, "body.ends_at is not an RFC 3339 time"),
            (#"{"id":"a","state":"off"}"#, "body.state has the undeclared value off"),
            (#"{"id":"a","parts":[{"size":1},{"size":1,"extra":2}]}"#, "body.parts[].extra is not declared"),
            (#"{"id":"a","labels":{"a":"b"}}"#, "body.labels.a has the wrong type"),
            (#"{"id":"a","audience":1}"#, "body.audience has the wrong type"),
        ] as [(String, String?)])
    func values(text: String, expected: String?) throws {
        #expect(ResponseCheck.mismatches(of: try JSON(parsing: text), with: Self.schema, at: "body").first == expected)
    }

    @Test("an undeclared status, media type or body is reported")
    func responses() throws {
        let endpoint: Endpoint = try EndpointTable.all.route(.get, path: [".well-known", "jwks.json"], inClear: false)
            .endpoint
        func mismatches(_ status: HTTPResponse.Status, _ type: String) -> [String] {
            let response = OutgoingResponse(
                status: status, fields: [.contentType: type], body: Array(#"{"keys":[]}"#.utf8))
            return ResponseCheck.mismatches(of: Reception(response), from: endpoint)
        }
        #expect(mismatches(.ok, "application/json") == [])
        #expect(mismatches(.created, "application/json") == ["the status is not declared"])
        #expect(mismatches(.ok, "text/plain; charset=utf-8") == ["the media type text/plain is not declared"])
        #expect(mismatches(.notModified, "application/json") == ["no body is declared"])
    }
}
