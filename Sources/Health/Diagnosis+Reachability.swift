package import JOSE

/// Checks the links between the members.
extension Diagnosis {
    /// The reason why a member's status could not be fetched.
    package struct NoAnswer: Error, Equatable {
        let reason: String

        package init(_ reason: String) { self.reason = reason }
    }

    /// Checks which other members each member can reach.
    ///
    /// - Parameter answers: Each member's name, with its status or the reason why the status could not be fetched.
    package func reachability(_ answers: [(name: String, status: Result<JSON, NoAnswer>)]) -> [Finding] {
        answers.map { name, answer in
            switch answer {
            case .failure(let failure):
                return Finding(
                    check: "seen from \(name)", outcome: .warning,
                    detail: "the member cannot be queried from this machine: \(failure.reason)",
                    advice:
                        "check the member's address (credence cluster address) and that its port is open to this machine",
                    alarm: "members-do-not-reach-each-other")
            case .success(let status):
                // Replicas that share a join token come and go, so an offline one does not indicate a broken link.
                let permanent = ListedMember.all(in: status).filter { !$0.isReplaceable }
                let unlinked = permanent.filter { !$0.isOnline || $0.reachedThrough != nil }
                return links(of: name, unreachable: unlinked.compactMap(\.name))
            }
        }
    }

    /// Like `reachability`, but uses what the other members reported to the member that returned `status`. Older
    /// members do not report this and are skipped.
    package func hearing(_ status: JSON) -> [Finding] {
        let members = ListedMember.all(in: status)
        return members.compactMap { member in
            guard let name = member.name, let reachable = member.json["hears"]?.arrayValue else { return nil }
            let expected = expectedPeers(of: member, among: members).compactMap(\.name)
            return links(of: name, unreachable: expected.filter { $0 != name && !reachable.contains(.string($0)) })
        }
    }

    /// Replicas communicate only with voters. A voter should reach every member that is not expected to come and go.
    private func expectedPeers(of member: ListedMember, among members: [ListedMember]) -> [ListedMember] {
        member.isVoter ? members.filter { !$0.isReplaceable } : members.filter(\.isVoter)
    }

    private func links(of name: String, unreachable: [String]) -> Finding {
        let check = "seen from \(name)"
        guard !unreachable.isEmpty else {
            return Finding(check: check, outcome: .good, detail: "can reach all members")
        }
        return Finding(
            check: check, outcome: .failure, detail: "cannot reach \(unreachable.joined(separator: ", "))",
            advice:
                "if a member has just started, run the doctor again; otherwise open the port between these machines in both directions, or from a verifier to the voters",
            alarm: "members-do-not-reach-each-other")
    }
}
