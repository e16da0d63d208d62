import CredenceClient
import FoundationEssentials
import Testing

@Suite("Swift client: public values")
struct ClientPublicValueTests {
    @Test("A JSON value is readable only as its own type")
    func accessors() {
        let value: CredenceClient.JSONValue = ["flag": true, "whole": 3.0, "half": 0.5, "list": [1, "2"]]
        #expect(value["flag"]?.boolValue == true && value["flag"]?.intValue == nil)
        #expect(value["whole"]?.intValue == 3 && value["half"]?.intValue == nil && value["half"]?.doubleValue == 0.5)
        #expect(value["list"]?.arrayValue?.map(\.intValue) == [1, nil] && value["list"]?["0"] == nil)
        #expect(value.objectValue?.count == 4 && value.arrayValue == nil && value["missing"] == nil)
    }

    @Test("Errors have a localized description")
    func errors() {
        let error = CredenceError(.unavailable, "no leader", isOutcomeUnknown: true)
        #expect(error.errorDescription == "unavailable: no leader (the change may have been applied)")
        #expect(CredenceClient.Rejection(.expired).errorDescription == "the token was rejected: expired")
    }

    @Test("A test double can return a list of any length", arguments: [0, 1, 1_000, 1_001])
    func fixedList(count: Int) async throws {
        let tokens = (0..<count).map { CredenceClient.StoredToken(id: "\($0)", name: "n", subject: "s") }
        var listed: [CredenceClient.StoredToken] = []
        for try await token in CredenceClient.PagedList(tokens) { listed.append(token) }
        #expect(listed == tokens)
    }
}
