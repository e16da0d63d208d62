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
            _ = try await served.operate("POST", "/1.0/revoke", ["text": active])
            #expect(try await served.operate("GET", path)["activate_after"]?.stringValue == nil)
        }
    }
}
