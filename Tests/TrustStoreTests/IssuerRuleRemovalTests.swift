import JOSE
import Notation
import Testing

@testable import TrustStore

@Suite("Removing an issuer rule")
struct IssuerRuleRemovalTests {
    private static func rule(_ name: String, _ scopes: [String], _ projects: [String], claim: String = "groups")
        -> IssuerRule
    {
        IssuerRule(name: name, match: [ClaimMatch(claim, [name])], scopes: scopes, projects: projects)
    }

    /// Pairs of scope and project. No rule names the project "other", so it stands for unrestricted access.
    private static func access(of groups: [String], under rules: [IssuerRule]) -> Set<String> {
        var record = IssuerRecord()
        record.rules = rules
        guard let grant = record.grant(for: ["groups": .strings(groups)]) else { return [] }
        let projects = grant.projects.isEmpty ? ["p", "q", "other"] : grant.projects
        return Set(projects.flatMap { project in grant.scopes.map { "\($0) \(project)" } })
    }

    @Test("the check reports a removal exactly if some token gains access", arguments: 0..<UInt64(10))
    func agreesWithGrants(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let names = ["a", "b", "c", "d"]
        let memberships = (0..<16).map { bits in names.indices.filter { bits >> $0 & 1 == 1 }.map { names[$0] } }
        var outcomes: Set<Bool> = []
        for _ in 0..<40 {
            let rules = names.map { name in
                Self.rule(
                    name, [Bool.random(using: &random) ? "x" : "y"],
                    ["p", "q"].filter { _ in Bool.random(using: &random) })
            }
            for name in names {
                let rest = rules.filter { $0.name != name }
                let gains = memberships.contains {
                    !Self.access(of: $0, under: rest).isSubset(of: Self.access(of: $0, under: rules))
                }
                #expect(
                    IssuerRuleRemoval.wideningRules(removing: name, from: rules).isEmpty == !gains,
                    "\(name) of \(rules)")
                outcomes.insert(gains)
            }
        }
        #expect(outcomes == [true, false])
    }

    @Test("rules for different literal subjects do not affect each other")
    func differentSubjects() {
        let first = Self.rule("ann", ["x"], ["p"], claim: "sub")
        #expect(
            IssuerRuleRemoval.wideningRules(removing: "ann", from: [first, Self.rule("bob", ["x"], [], claim: "sub")])
                == [])
        #expect(
            IssuerRuleRemoval.wideningRules(removing: "ann", from: [first, Self.rule("a*", ["x"], [], claim: "sub")])
                == ["a*"])
    }
}
