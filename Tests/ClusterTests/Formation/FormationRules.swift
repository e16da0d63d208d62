/// The rules that can be decided from a snapshot. `FormationJudge` checks the doctor's claim by killing voters.
struct FormationRules {
    enum Rule: String {
        case voterMayFail = "rule 1 (a voter may fail)"
        case sameVerdict = "rule 2 (same verdict)"
        case brokenLink = "rule 2 (broken link)"
        case wrongAddress = "rule 2 (wrong address)"
        case compatibility = "rule 2 (compatibility)"
        case joinedOrSaidSo = "rule 3 (joined or said so)"
        case addressWarning = "rule 3 (address warning)"
    }

    struct Violation: CustomStringConvertible {
        let rule: Rule
        let evidence: String

        var description: String { "\(rule.rawValue): \(evidence)" }
    }

    /// The checks that warn about every new cluster.
    static let expectedWarnings = ["issuer URL", "certificate for clients"]

    let plan: FormationPlan
    let snapshot: FormationSnapshot

    var violations: [Violation] {
        verdictViolations + linkViolations + addressViolations + compatibilityViolations + joinViolations
            + addressWarningViolations
    }

    /// The log lines at the level warning or above.
    static func warnings(in output: String) -> [Substring] {
        output.split(separator: "\n").filter { line in
            line.split(separator: " ").prefix(2).contains { ["warning", "error", "critical"].contains($0) }
        }
    }

    func warnings(of host: Int) -> [Substring] {
        snapshot.hosts[host].outputs.flatMap(Self.warnings)
    }

    /// A violation with all pieces of evidence, or none if there is no evidence.
    func violation(of rule: Rule, _ evidence: [String]) -> [Violation] {
        evidence.isEmpty ? [] : [Violation(rule: rule, evidence: evidence.joined(separator: "\n    "))]
    }
}
