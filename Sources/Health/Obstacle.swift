package import JOSE
import Notation

/// A reason why `credence cluster wait` keeps waiting.
package struct Obstacle: Equatable, Sendable, CustomStringConvertible {
    package let subject: String
    package let detail: String
    package let advice: String

    package init(subject: String, detail: String, advice: String) {
        self.subject = subject
        self.detail = detail
        self.advice = advice
    }

    package var description: String { "\(subject): \(detail)" + (advice.isEmpty ? "" : "; \(advice)") }

    /// The findings that fail the doctor, and those that leave the quorum or this member's address in doubt.
    package static func among(_ findings: [Finding]) -> [Obstacle] {
        let blocking: [Finding] = findings.filter { finding in
            let isQuorumUnknown: Bool = finding.check == Diagnosis.quorumCheck && finding.outcome == .skipped
            let isUnsettled: Bool = [StateCheck.newAddress, StateCheck.copy].contains(finding.check)
            return finding.outcome == .failure || isQuorumUnknown || isUnsettled
        }
        return blocking.map { Obstacle(subject: $0.check, detail: $0.detail, advice: $0.advice) }
    }

    /// The warnings about addresses and links. They do not block, because a member behind NAT has them too.
    package static func warnings(among findings: [Finding]) -> [Obstacle] {
        findings.filter { $0.outcome == .warning && $0.alarm == Diagnosis.linkAlarm }
            .map { Obstacle(subject: $0.check, detail: $0.detail, advice: $0.advice) }
    }

    /// The signing keys in a response to `GET /1.0/keys` that wait only for the members. A key that is scheduled for
    /// later is no obstacle.
    ///
    /// - Parameter now: The cluster's time in Unix seconds.
    package static func pendingKeys(_ keys: JSON, now: Int64) -> [Obstacle] {
        let due: [JSON] = (keys.arrayValue ?? []).filter { key in
            let dueAt: Int64 = key["activate_after"]?.stringValue.flatMap(RFC3339.seconds) ?? now
            // The two times are rounded separately.
            return key["state"] == "pending" && dueAt <= now + 1
        }
        return due.map {
            Obstacle(
                subject: "signing key \(Diagnosis.text($0["id"]))", detail: "it has not reached every member yet",
                advice: "")
        }
    }

    /// Returns nil if the cluster has at least `expected` voters.
    ///
    /// - Parameter invited: The names in the join tokens that have not been used.
    package static func missingVoters(_ status: JSON, expected: Int, invited: [String]) -> Obstacle? {
        let members: [ListedMember] = ListedMember.all(in: status)
        let voters: [String] = members.filter(\.isVoter).map(\.label)
        guard voters.count < expected else { return nil }
        let advice: String =
            if !invited.isEmpty {
                "no machine has joined as \(invited.joined(separator: " or ")), so run credence init --join with the unused join token"
            } else if members.contains(where: { $0.json["role"] == "replica" }) {
                "if no replica is promoted, check the setting voters_max and the roles in `credence cluster list`"
            } else {
                "add members with `credence cluster add NAME`"
            }
        return Obstacle(
            subject: "voters",
            detail: "the cluster has \(voters.count) of \(expected) (\(voters.joined(separator: ", ")))",
            advice: advice)
    }

    /// The voters that clients cannot reach or cannot verify at their addresses.
    package static func unusableVoters(_ status: JSON, server: JSON, queries: [DirectQuery]) -> [Obstacle] {
        let members: [ListedMember] = ListedMember.all(in: status)
        let addressProblems: [String: String] = Diagnosis.addressProblems(members)
        return members.filter(\.isVoter).compactMap { voter in
            let subject = "address of \(voter.label)"
            if let problem = addressProblems[voter.label] {
                return Obstacle(subject: subject, detail: problem, advice: Diagnosis.addressAdvice)
            }
            if let problem = queries.first(where: { $0.name == voter.name })?.problem {
                let advice =
                    "if the address is wrong, correct the options advertise and listen on that member, and restart it"
                return Obstacle(subject: subject, detail: problem, advice: advice)
            }
            guard let missing = ServerNames.missing(in: server, of: ["members": [voter.json]]).first else { return nil }
            return Obstacle(
                subject: "server certificate", detail: "it does not include \(missing)", advice: Diagnosis.resetAdvice)
        }
    }
}
