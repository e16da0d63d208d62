import Cluster
import JOSE
import Notation
import Testing

@testable import API

@Suite("Random use of a role on two members", .timeLimit(.minutes(30)))
struct RoleSequenceTests {
    /// The role as the test has last set it. Its patterns are literal, so the test needs no matcher.
    private struct Model {
        /// Counts the creations of the role.
        var life: Int = 0
        var subjects: [String] = []
        var scopes: [String] = []

        func allows(_ subject: String, _ scope: String, in life: Int) -> Bool {
            self.life == life && subjects.contains(subject) && scopes.contains(scope)
        }
    }

    @Test("no holder and no token has more than the present role gives")
    func sequences() async throws {
        try await ThreeMembers.with { members async throws in
            var generator = SplitMix64(seed: 1)
            func pick<Value>(_ values: [Value]) -> Value {
                values[Int(generator.next() >> 33) % values.count]
            }
            let kits: [RoleKit] = members.served.suffix(2).map(RoleKit.init)
            var model = Model()
            var holders: [(token: String, life: Int)] = []
            var issued: [(token: String, subject: String, scope: String, life: Int)] = []
            var outcomes: [String: Int] = [:]
            for step in 0..<120 {
                let kit: RoleKit = pick(kits)
                let subject: String = pick(["a", "b"])
                let scope: String = pick(["s:r", "s:w"])
                let action: Int = step == 0 ? 0 : pick([0, 1, 1, 2, 2, 2, 2, 2, 3, 3])
                if action < 2 {
                    model.subjects = pick([["a"], ["a", "b"]])
                    model.scopes = pick([["s:r"], ["s:r", "s:w"]])
                    let limits: JSONObject = ["subjects": .strings(model.subjects), "scopes": .strings(model.scopes)]
                    if action == 0 {
                        if step > 0 { _ = try await kit.served.operate("DELETE", "/1.0/roles/shop") }
                        model.life += 1
                        holders.append((try await kit.holder(of: RoleKit.shop, limits), model.life))
                    } else {
                        _ = try await kit.served.operate("PATCH", "/1.0/roles/shop", .object(limits))
                    }
                } else {
                    let holder: (token: String, life: Int) = pick(holders.suffix(2) + holders.suffix(1))
                    let response: Reception =
                        action == 2
                        ? try await kit.issue(
                            by: holder.token,
                            ["subject": .string(subject), "scopes": [.string(scope)], "name": pick(["n", .null])])
                        // This cutoff is older than every token.
                        : try await kit.served.send(
                            "POST", "/1.0/revocations", ["subject": .string(subject), "before": 1], token: holder.token)
                    let isAllowed: Bool = model.allows(subject, action == 2 ? scope : "s:r", in: holder.life)
                    #expect(response.status == (isAllowed ? 201 : 403), "step \(step): \(response)")
                    outcomes["\(response.status)", default: 0] += 1
                    if let token: String = response.metadata["token"]?.stringValue {
                        issued.append((token, subject, scope, holder.life))
                    }
                }
                for other in kits {
                    try await other.served.member.waitUntilApplied(kit.served.member.view.index)
                    try await other.served.untilFresh()
                    for token in issued.suffix(8) {
                        let reason: String? = try await other.reason(token.token)
                        #expect(
                            reason == (model.allows(token.subject, token.scope, in: token.life) ? nil : "role_changed"),
                            "step \(step)")
                        outcomes[reason ?? "valid", default: 0] += 1
                    }
                }
            }
            #expect(
                ["201", "403", "valid", "role_changed"].allSatisfy { outcomes[$0, default: 0] > 10 }, "\(outcomes)")
        }
    }
}
