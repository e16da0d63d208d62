import Health
import Notation
import Tokens
import TrustStore

/// Displays the status of each trusted CA in the doctor's report.
enum AuthorityFindings {
    static func all(_ statuses: [AuthorityStatus]) -> [Finding] {
        var findings: [Finding] = []
        // The certificates of one CA often have the same name, and then have the same findings.
        for finding in statuses.flatMap({ authority($0) + list($0) }) where !findings.contains(finding) {
            findings.append(finding)
        }
        return findings
    }

    private static func authority(_ status: AuthorityStatus) -> [Finding] {
        let check: String = StateCheck.authorityPrefix + status.record.name
        let problems: [AuthorityProblem] = status.problems.filter { !$0.kind.isAboutList }
        guard problems.isEmpty, let until: Int64 = status.acceptedUntil else {
            return problems.map { finding(check, $0, alarm: "a-trusted-ca") }
        }
        var detail: String = "its clients are accepted until \(RFC3339.text(until))"
        if status.standing == .expired { detail += ", through another certificate of this CA" }
        if status.listState == .none { detail += "; it has no CRL" }
        for limit in status.limits { detail += "; \(limit.detail)" }
        return [Finding(check: check, outcome: .good, detail: detail)]
    }

    private static func list(_ status: AuthorityStatus) -> [Finding] {
        let check: String = StateCheck.listPrefix + status.record.name
        let problems: [AuthorityProblem] = status.problems.filter(\.kind.isAboutList)
        guard problems.isEmpty, let list: RevocationListRecord = status.list else {
            return problems.map { finding(check, $0, alarm: "an-authoritys-crl") }
        }
        return [
            Finding(check: check, outcome: .good, detail: "next update due \(RFC3339.text(list.contents.nextUpdateAt))")
        ]
    }

    private static func finding(_ check: String, _ problem: AuthorityProblem, alarm: String) -> Finding {
        Finding(check: check, outcome: problem.outcome, detail: problem.detail, advice: problem.advice, alarm: alarm)
    }
}
