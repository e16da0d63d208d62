import FoundationEssentials
import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: lists", .timeLimit(.minutes(30)))
struct ClientListTests {
    private static let pageSize: Int = CredenceClient.PagedList<Int>.pageSize

    private static func certificates(_ numbers: Range<Int>) -> FakeCluster.Reply {
        let fields: String = #""name":"n","type":"server","certificate":"P","restricted":false,"projects":[]"#
        return .result("[" + numbers.map { #"{"fingerprint":"\#($0)",\#(fields)}"# }.joined(separator: ",") + "]")
    }

    @Test("It returns every element once, and fetches each page before it hands out the cursor", arguments: [0, 1, 2])
    func pages(lastPageCount: Int) async throws {
        let size: Int = Self.pageSize
        let cluster = FakeCluster(replies: Self.certificates(0..<size), Self.certificates(size..<size + lastPageCount))
        let list = try cluster.client().certificates()
        #expect(cluster.calls.isEmpty)
        var seen: [String] = []
        for try await certificate in list {
            seen.append(certificate.fingerprint)
            #expect(cluster.calls.count == (seen.count < size ? 1 : 2))
        }
        #expect(seen == (0..<size + lastPageCount).map { String($0) })
        #expect(cluster.calls.last?.line == "GET /1.0/certificates?recursion=1&limit=1000&after=999")
    }

    @Test("A member that ignores the cursor causes an error instead of an endless list")
    func ignoredCursor() async throws {
        var configuration = CredenceClient.Configuration()
        configuration.timeout = .milliseconds(1)
        let cluster = FakeCluster(replies: Self.certificates(0..<Self.pageSize))
        let list = try cluster.client(configuration: configuration).certificates()
        #expect(
            try await failure { try await list.prefix(3 * Self.pageSize).reduce(0) { sum, _ in sum + 1 } }.code
                == .unavailable)
    }

    @Test("Stored tokens have their last use, and can be filtered by it")
    func storedTokens() async throws {
        let cluster = FakeCluster(
            replies: .result(
                """
                [{"id":"t1","name":"ci","subject":"s","scopes":["r"],"created_at":"2027-01-15T08:00:00Z",
                "created_by":"uid:0","expires_at":"2028-01-15T08:00:00Z","revoked":true,"role":"shop",
                "last_used_on":"2027-01-15","use_tracked_since":"2027-01-01","future":1}]
                """))
        let list = try cluster.client().storedTokens(unusedSince: Date(timeIntervalSince1970: 1_800_000_000))
        let token = try #require(try await list.first { _ in true })
        #expect(token.name == "ci" && token.isRevoked && token.role == "shop" && token.usage.trackedSince != nil)
        #expect(token.usage.lastUsedOn == Date(timeIntervalSince1970: 1_800_000_000 - 8 * 3_600))
        #expect(cluster.calls.map(\.line) == ["GET /1.0/tokens?unused_since=2027-01-15&limit=1000"])
    }
}
