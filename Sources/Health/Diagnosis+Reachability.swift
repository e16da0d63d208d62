package import JOSE

/// Checks the links between the members.
extension Diagnosis {
    static let linkAlarm: String = "members-do-not-reach-each-other"
    private static let linkCheckPrefix: String = "seen from "

    /// Checks which other members each member can reach, as it has reported to the member that returned `status`.
    package func hearing(_ status: JSON) -> [Finding] {
        let members = ListedMember.all(in: status).filter { !$0.isUnsupported }
        return members.compactMap { member in
            guard let name = member.name, let reachable = member.hears else { return nil }
            let expected = expectedPeers(of: member, among: members).compactMap(\.name)
            return links(of: name, unreachable: expected.filter { $0 != name && !reachable.contains($0) })
        }
    }

    /// Combines a member's findings with what the CLI found at the members' addresses. The findings about links come last.
    ///
    /// A broken link is a failure only if the CLI has confirmed it with the member's own status. If it weakens the
    /// quorum, that check fails for every caller.
    package func merging(_ findings: [Finding], with queries: [DirectQuery]) -> [Finding] {
        var reported: [String: Finding] = [:]
        for finding in findings where finding.check.hasPrefix(Self.linkCheckPrefix) {
            reported[finding.check] = finding.outcome == .failure ? finding.with(.warning) : finding
        }
        var merged: [String: Finding] = reported
        for query in queries {
            let check: String = Self.linkCheckPrefix + query.name
            merged[check] = finding(of: query, reported: reported[check])
        }
        let others: [Finding] = findings.filter { reported[$0.check] == nil }
        return others + merged.values.sorted { $0.check < $1.check }
    }

    private func finding(of query: DirectQuery, reported: Finding?) -> Finding {
        let check: String = Self.linkCheckPrefix + query.name
        if case .status(let status) = query.result {
            // Replicas that share a join token come and go, so an offline one does not indicate a broken link.
            let unlinked = ListedMember.all(in: status).filter {
                !$0.isReplaceable && !$0.isLinked && !$0.isUnsupported
            }
            guard unlinked.isEmpty else { return links(of: query.name, unreachable: unlinked.compactMap(\.name)) }
            // A replica also lists a member as online if it has only a relayed report of it.
            let broken: Finding? = hearing(status).first { $0.check == check && $0.outcome != .good }
            return broken?.with(.warning) ?? links(of: query.name, unreachable: [])
        }
        guard let problem: String = query.problem else {
            let detail = "the member has not reported its connections"
            return reported ?? Finding(check: check, outcome: .skipped, detail: detail).explained(by: Self.linkAlarm)
        }
        var details: [String] = ["the member cannot be queried from this machine: \(problem)"]
        var outcome: Finding.Outcome = .warning
        if let reported, reported.outcome != .good {
            details.insert(reported.detail, at: 0)
        } else if case .inconclusive = query.result {
            outcome = .skipped
        }
        let finding = Finding(
            check: check, outcome: outcome, detail: details.joined(separator: "; "),
            advice: "check the member's address in `credence cluster list`, and that its port is open to this machine")
        return finding.explained(by: Self.linkAlarm)
    }

    /// Replicas communicate only with voters. A voter should reach every member that is not expected to come and go.
    private func expectedPeers(of member: ListedMember, among members: [ListedMember]) -> [ListedMember] {
        member.isVoter ? members.filter { !$0.isReplaceable } : members.filter(\.isVoter)
    }

    private func links(of name: String, unreachable: [String]) -> Finding {
        let check: String = Self.linkCheckPrefix + name
        guard !unreachable.isEmpty else {
            return Finding(check: check, outcome: .good, detail: "can reach all members")
        }
        return Finding(
            check: check, outcome: .failure, detail: "cannot reach \(unreachable.joined(separator: ", "))",
            advice:
                "if a member has just started, run the doctor again; otherwise open the port between these machines in both directions, or from a verifier to the voters",
            alarm: Self.linkAlarm)
    }
}
