/// What works must keep working. Without these rules, a product that rejects or doubts everything would pass.
extension FormationRules {
    var compatibilityViolations: [Violation] {
        var evidence = rejectedJoins
        if plan.isHarmless { evidence += signsOfIllHealth }
        if plan.mistakes.isEmpty { evidence += needlessWarnings }
        return violation(of: .compatibility, evidence)
    }

    private var rejectedJoins: [String] {
        guard !snapshot.hasStartedClone else { return [] }
        return plan.hosts.dropFirst().compactMap { host in
            let category = plan.setupMistake(on: host)?.kind.category
            let mustJoin = plan.canSendJoin(host) && [nil, .address].contains(category)
            let hasJoined = snapshot.isMember(host) && snapshot.hosts[host].isRunning
            return mustJoin && !hasJoined ? "\(FormationPlan.name(host)) could join, but is not a running member" : nil
        }
    }

    private var signsOfIllHealth: [String] {
        var evidence: [String] = []
        if snapshot.voters.count != plan.voterCount {
            evidence.append("the voters are only \(snapshot.voters.map(\.identity.name))")
        }
        for report in snapshot.reports {
            if !report.succeeded {
                evidence.append("\(report) fails: \(report.rows.filter { $0.outcome == "failure" })")
            }
            if report.spareVoters != plan.voterCount / 2 { evidence.append(report.quorumSummary) }
        }
        return evidence
    }

    private var needlessWarnings: [String] {
        let rows = snapshot.reports.flatMap { report in
            report.rows.filter { ["warning", "failure"].contains($0.outcome) }
                .filter { !Self.expectedWarnings.contains($0.check) }.map { "\(report): \($0)" }
        }
        let lines = plan.hosts.flatMap { host in
            warnings(of: host).filter { $0.contains("advertis") || $0.contains("address ") }
                .map { "\(FormationPlan.name(host)) logs \($0)" }
        }
        return rows + lines
    }
}
