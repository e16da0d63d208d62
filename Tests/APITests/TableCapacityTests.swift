import Health
import JOSE
import Testing
import TrustStore

@testable import API
@testable import Health

@Suite("The doctor's capacity check", .timeLimit(.minutes(30)))
struct TableCapacityTests {
    @Test("the doctor warns when a table is 80% full")
    func warning() async throws {
        try await MockIdentityProvider.with { _, served in
            func capacity() async throws -> [Finding] {
                (try await served.operate("GET", "/1.0/doctor").arrayValue ?? []).compactMap(Finding.init(json:)).filter
                { $0.check == "capacity" }
            }
            let rule: JSON = ["match": ["sub": "a"], "scopes": ["read"], "audiences": ["@cluster"]]
            for _ in 1..<51 { _ = try await served.operate("POST", "/1.0/issuers/corp/rules", rule) }
            #expect(try await capacity().map(\.outcome) == [.good])
            _ = try await served.operate("POST", "/1.0/issuers/corp/rules", rule)
            let findings = try await capacity()
            #expect(
                findings.map(\.outcome) == [.warning] && findings.first?.detail == "rules of issuer corp: 52 of 64 used"
            )
        }
    }
}
