import Crypto
import JOSE
import Testing

@testable import API

@Suite("Lists that come from an index", .timeLimit(.minutes(30)))
struct IndexedListTests {
    @Test("pages of certificates add up to the whole list, which includes the member's certificate")
    func certificates() async throws {
        try await ServedMember.with { served async throws in
            let clients: [TestClient] = try (0..<5).map { try TestClient($0 < 3 ? "ci" : "db") }
            for client in clients {
                _ = try await served.operate(
                    "POST", "/1.0/certificates", ["type": "client", "certificate": .string(client.certificate.pem)])
            }
            func fingerprints(_ query: String) async throws -> [String] {
                let list: JSON = try await served.operate("GET", "/1.0/certificates?recursion=1&\(query)")
                return list.arrayValue?.compactMap { $0["fingerprint"]?.stringValue } ?? []
            }
            for (filter, count) in [("", 6), ("name+eq+ci", 3), ("fingerprint+eq+\(clients[4].fingerprint)", 1)] {
                let all: [String] = try await fingerprints("filter=\(filter)")
                #expect(all.count == count && all == all.sorted())
                var paged: [String] = []
                for _ in 0..<4 { paged += try await fingerprints("filter=\(filter)&limit=2&after=\(paged.last ?? "")") }
                #expect(paged == all)
            }
            #expect(try await fingerprints("limit=2").count == 2)
        }
    }

    @Test("tokens are found by name or ID, and a deleted cursor is a conflict")
    func tokens() async throws {
        try await ServedMember.with { served async throws in
            for name in ["ci", "db", "ci"] { _ = try await served.mint("alice", ["read"], ["name": .string(name)]) }
            func ids(_ query: String) async throws -> [String] {
                try await served.operate("GET", "/1.0/tokens?\(query)").arrayValue?.compactMap { $0["id"]?.stringValue }
                    ?? []
            }
            let named: [String] = try await ids("name_or_id=ci")
            try #require(named.count == 2)
            #expect(try await ids("").filter(named.contains) == named)
            #expect(try await ids("name_or_id=\(named[1])") == [named[1]])
            #expect(try await ids("name_or_id=ci&after=\(named[0])") == [named[1]])
            #expect(try await ids("name_or_id=c").isEmpty)
            _ = try await served.operate("DELETE", "/1.0/tokens/\(named[0])")
            #expect(
                try await served.send("GET", "/1.0/tokens?after=\(named[0])", over: ServedMember.root).status == 409)
        }
    }
}
