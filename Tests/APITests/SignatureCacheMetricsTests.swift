import Testing
import Tokens

@testable import API
@testable import Cluster

@Suite("The signature cache of a member")
struct SignatureCacheMetricsTests {
    @Test("request threads share the cache, and the metrics count their lookups")
    func sharedBetweenThreads() async throws {
        try await ServedMember.with { served in
            let other = ServedMember(
                serving: served.member, adminToken: served.adminToken, on: served.loop,
                settings: served.handler.settings)
            let token: String = try await served.mint("alice", ["read"])
            for thread in [served, other, other, served] {
                #expect(try await thread.send("GET", "/auth/verify", token: token).status == 200)
            }
            let lines: [Substring] = try await served.send("GET", "/metrics", over: ServedMember.root).text
                .split(separator: "\n")
            for sample in [
                #"lookups_total{result="miss"} 1"#, #"lookups_total{result="shared_hit"} 1"#,
                #"lookups_total{result="thread_hit"} 2"#, "entries 1", "bytes 48", "limit_bytes 67108864",
            ] {
                #expect(lines.contains("credence_signature_cache_\(sample)"))
            }
        }
    }

    @Test("a stale member rejects a token whose signature is cached")
    func staleMember() async throws {
        try await ServedMember.with { served in
            let token: String = try await served.mint("alice", ["read"])
            #expect(try await served.send("GET", "/auth/verify", token: token).status == 200)
            let shared: SharedSignatureCache = served.handler.settings.signatures
            let view: MemberView = served.member.view
            let stale = MemberView(tokens: view.tokens, index: view.index, proven: FreshnessPoint())
            let bytes: [UInt8] = Array(token.utf8)
            let verdict: Verdict = served.member.verify(
                bytes.span, in: stale, expecting: Tokens.Expectation(), cache: SignatureCache(shared: shared))
            #expect(verdict.reason == .memberStale && shared.statistics.sharedHits == 1)
        }
    }
}
