/// Rule 3: a member that was meant to join is in the cluster, or has said that it is not.
extension FormationRules {
    var joinViolations: [Violation] {
        let silent = plan.hosts.dropFirst().filter { !snapshot.isMember($0) && !hasNamedCause($0) }
        return violation(
            of: .joinedOrSaidSo,
            silent.map { host in
                let state = snapshot.hosts[host]
                return "\(FormationPlan.name(host)) is not a member and says none of \(causeWords(host)); "
                    + "it is \(state.process) with the identity \(state.identity?.name ?? "of no member")"
            })
    }

    var addressWarningViolations: [Violation] {
        let members = plan.hosts.filter(snapshot.isMember)
        let silent = members.filter { host in
            let address = plan.advertisedAddress(of: host)
            let isReachable = plan.hosts.contains { $0 != host && plan.destination(of: address, from: $0) == host }
            return host > 0 && !isReachable && !warnings(of: host).contains { $0.contains("advertised address") }
        }
        return violation(
            of: .addressWarning,
            silent.map { "\(FormationPlan.name($0)) has not warned about \(plan.advertisedAddress(of: $0))" })
    }

    private func hasNamedCause(_ host: Int) -> Bool {
        let output = snapshot.hosts[host].outputs.last ?? ""
        var messages = warnings(of: host)
        if case .stopped(let exitCode?) = snapshot.hosts[host].process, exitCode != 0 {
            messages += output.split(separator: "\n").suffix(5)
        }
        return messages.contains { message in causeWords(host).contains { message.contains($0) } }
    }

    /// A message names the cause if it contains one of these.
    private func causeWords(_ host: Int) -> [String] {
        let hasJoined = snapshot.hosts[host].identity?.name == FormationPlan.name(host)
        // If a clone has halted every member, no member list is left.
        if hasJoined && snapshot.hasStartedClone { return ["halted"] }
        guard let kind = plan.setupMistake(on: host)?.kind else { return ["cannot join", "rejected the join"] }
        switch kind.category {
        case .address, .firewall: return ["cannot join", "rejected the join"]
        case .clone: return ["already", "join token", "a copy of"]
        case .missingToken: return kind == .emptyJoinVariable ? ["CREDENCE_JOIN"] : ["already running"]
        case .lostData: return ["create-cluster", "empty"]
        }
    }
}
