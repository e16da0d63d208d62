import Crypto
import JOSE
import Testing

@Suite("What a new client of the API is told", .timeLimit(.minutes(30)))
struct ClusterSummaryTests {
    @Test("only a caller that uses the API learns the members' addresses")
    func addresses() async throws {
        try await ServedMember.with { served async throws in
            #expect(try await served.send("GET", "/1.0").metadata["cluster"] == nil)
            let customer = try await served.send("GET", "/1.0", token: served.mint("customer", ["orders"])).metadata
            #expect(customer["cluster"]?["name"] != nil && customer["cluster"]?["addresses"] == nil)
            let token = try await served.mint("ann", ["read"], ["name": "dashboard"])
            let reader = try await served.send("GET", "/1.0", token: token).metadata
            #expect(reader["cluster"]?["addresses"]?.arrayValue?.count == 1 && reader["auth_entry_name"] == "dashboard")
        }
    }

    @Test("the type of a new certificate or enrollment token defaults to client")
    func defaultType() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            _ = try await served.operate("POST", "/1.0/certificates", ["certificate": .string(client.certificate.pem)])
            #expect(try await served.operate("GET", "/1.0/certificates/\(client.fingerprint)")["type"] == "client")
            let body: JSON = ["name": "kiosk", "token": true]
            #expect(try await served.send("POST", "/1.0/certificates", body, over: ServedMember.root).status == 202)
        }
    }

    @Test("a guessed path outside /1.0 points to the API")
    func guessedPaths() async throws {
        try await ServedMember.with { served async throws in
            for path in ["/v1/tokens", "/api/v1/tokens", "/tokens"] {
                let response = try await served.send("GET", path)
                #expect(response.status == 404 && response.error.contains("/1.0/tokens"), "\(response)")
            }
            #expect(try await served.send("GET", "/1.0/nothing").error == "not found")
        }
    }
}
