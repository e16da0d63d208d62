import JOSE

/// The result of one run of the doctor. It has no rows if the doctor could not run.
struct DoctorReport: CustomStringConvertible {
    enum Caller {
        case root, reader, api
    }

    struct Row: CustomStringConvertible {
        let check: String
        let outcome: String
        let detail: String

        var isOK: Bool { outcome == "ok" }
        var description: String { "\(check): \(outcome): \(detail)" }
    }

    struct Verdict: Hashable {
        let outcome: String
        /// The number of voters that may fail.
        let spareVoters: Int
    }

    let host: Int
    let caller: Caller
    /// Whether the CLI exited with code 0, or the API responded with status 200.
    let succeeded: Bool
    let rows: [Row]

    var quorum: Row? { rows.first { $0.check == "quorum" } }

    var verdict: Verdict? {
        quorum.map { row in
            let claimed = row.detail.firstMatch(of: /(\d+) may fail/).flatMap { Int($0.1) }
            return Verdict(outcome: row.outcome, spareVoters: claimed ?? 0)
        }
    }

    var spareVoters: Int { verdict?.spareVoters ?? 0 }
    var description: String { "\(caller) on \(FormationPlan.name(host))" }
    var quorumSummary: String { "\(self): \(quorum?.description ?? "no quorum row")" }
}

extension DoctorReport {
    init(host: Int, caller: Caller, _ command: Command) {
        let findings = (try? JSON(parsing: command.output)) ?? .null
        self.init(host: host, caller: caller, succeeded: command.exitCode == 0, rows: Self.rows(in: findings))
    }

    init(host: Int, _ response: Answer) {
        self.init(host: host, caller: .api, succeeded: response.status == 200, rows: Self.rows(in: response.metadata))
    }

    private static func rows(in findings: JSON) -> [Row] {
        (findings.arrayValue ?? []).map { finding in
            Row(
                check: finding["check"]?.stringValue ?? "", outcome: finding["outcome"]?.stringValue ?? "",
                detail: finding["detail"]?.stringValue ?? "")
        }
    }
}
