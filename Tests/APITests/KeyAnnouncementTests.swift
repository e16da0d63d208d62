import JOSE
import Testing

@testable import API

@Suite("The delay of a new signing key")
struct KeyAnnouncementTests {
    @Test("ends when the active key is revoked, and not when another key is")
    func revokedPredecessor() async throws {
        try await ServedMember.with { served in
            let active = try #require(try await served.operate("GET", "/1.0/keys").arrayValue?.first?["id"])
            let spare = try #require(try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256"])["id"])
            let next = try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256"])
            let path = "/1.0/keys/\(try #require(next["id"]?.stringValue))"
            _ = try await served.operate("POST", "/1.0/revoke", ["text": spare])
            #expect(try await served.operate("GET", path)["activate_after"]?.stringValue != nil)
            let dated = try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256", "activate_in": 86_400])
            let revoked = try await served.operate("POST", "/1.0/revoke", ["text": active])
            #expect(!revoked.encodedString.contains("No other"))
            #expect(try await served.operate("GET", path)["activate_after"]?.stringValue == nil)
            let datedID = try #require(dated["id"]?.stringValue)
            #expect(
                try await served.operate("GET", "/1.0/keys/\(datedID)")["activate_after"] == dated["activate_after"])
        }
    }

    @Test("does not let an older key replace a newer one")
    func overtaken() async throws {
        try await ServedMember.with { served in
            let older = try #require(
                try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256"])["id"]?.stringValue)
            let newer = try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256", "activate_in": 0])
            let path = "/1.0/keys/\(try #require(newer["id"]?.stringValue))"
            while try await served.operate("GET", path)["state"] == "pending" {
                try await Task.sleep(for: .milliseconds(10))
            }
            #expect(try await served.operate("GET", "/1.0/keys/\(older)")["state"] == "retiring")
        }
    }
}
