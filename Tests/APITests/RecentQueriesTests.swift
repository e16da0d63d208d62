import HTTP
import Testing

@testable import API

@Suite("The parsed queries of forward auth", .timeLimit(.minutes(30)))
struct RecentQueriesTests {
    @Test("each request is judged by its own query, among more queries than a loop remembers")
    func manyQueries() async throws {
        try await ServedMember.with { served async throws in
            let names = (10...10 + 2 * RecentQueries.countMax).map { "s\($0)" }
            let granted = names.enumerated().filter { $0.offset % 2 == 0 }.map(\.element)
            let token = try await served.mint("alice", granted)
            for name in names + names.reversed() {
                let answer = try await served.send("GET", "/auth/verify?scope=\(name)", token: token)
                #expect(answer.status == (granted.contains(name) ? 200 : 403), "\(name): \(answer)")
            }
            for query in ["scope=s10&", "scope=s10&scope=s10", "scope=s1", "scope="] {
                let first = try await served.send("GET", "/auth/verify?\(query)x", token: token)
                let second = try await served.send("GET", "/auth/verify?\(query)x", token: token)
                #expect(first.status != 200 && second.status == first.status, "\(query): \(first) \(second)")
            }
        }
    }
}
