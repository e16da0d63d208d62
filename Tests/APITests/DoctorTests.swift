import Cluster
import JOSE
import Notation
import Testing

@testable import API

@Suite("Member diagnostics", .timeLimit(.minutes(30)))
struct DoctorTests {
    @Test("a single member is ready, warns that it tolerates no failure, and names the runbook")
    func alone() async throws {
        try await ServedMember.with { served async throws in
            let reader = try await served.mint("r", ["read"])
            let findings = try #require(try await served.send("GET", "/1.0/doctor", token: reader).metadata.arrayValue)
            #expect(
                findings.first == [
                    "check": "ready", "outcome": "ok", "detail": "this member verifies tokens", "advice": "",
                    "alarm": .null,
                ])
            let bad = findings.filter { $0["outcome"] != "ok" }
            #expect(bad.compactMap { $0["check"]?.stringValue } == ["quorum"], "\(bad)")
            #expect(
                bad.first?["alarm"] == "few-voters"
                    && bad.first?["advice"]?.stringValue?.contains("credence cluster add") == true)
        }
    }

    @Test("each member reports which members it can reach, and how many tokens it accepted and rejected")
    func sight() async throws {
        try await ThreeMembers.with { members async throws in
            let asked = members.served[0]
            let other = members.served[1]
            let token = try await other.mint("a", ["read"])
            for candidate in [token, "nonsense"] { _ = try await other.send("GET", "/auth/verify", token: candidate) }
            /// Returns nil until every member reports that it can reach both others. An early report may be incomplete.
            func seen() async throws -> JSON? {
                let all = try await asked.operate("GET", "/1.0/cluster/status")["members"]?.arrayValue ?? []
                guard all.allSatisfy({ $0["hears"]?.arrayValue?.count == 2 }) else { return nil }
                return all.first { $0["name"]?.stringValue == other.member.name }
            }
            let names = members.served.map(\.member.name).filter { $0 != other.member.name }.sorted()
            while true {
                let entry = try await seen()
                if entry?["hears"] == .strings(names), entry?["accepted_total"]?.integerValue ?? 0 >= 1,
                    entry?["refused_total"]?.integerValue ?? 0 >= 1
                {
                    break
                }
                try await asked.betweenQuestions()
            }
            let findings = try await asked.operate("GET", "/1.0/doctor").arrayValue ?? []
            #expect(
                findings.count { $0["check"]?.stringValue?.hasPrefix("seen from") == true && $0["outcome"] == "ok" }
                    == 3, "\(findings)")
        }
    }

    @Test("a caller with the read scope can explain a rejected token, and gets the time used for the check")
    func explanation() async throws {
        try await ServedMember.with { served async throws in
            let reader = try await served.mint("r", ["read"])
            let answer = try await served.send(
                "POST", "/1.0/tokens/explain", ["token": .string(reader), "scope": "admin", "audience": "shop"],
                token: reader)
            #expect(answer.metadata["reason"] == "audience_mismatch", "\(answer)")
            let now = try #require(answer.metadata["now"]?.stringValue.flatMap(RFC3339.seconds))
            #expect(abs(now - served.member.time.roughSeconds) < 60)
        }
    }
}
