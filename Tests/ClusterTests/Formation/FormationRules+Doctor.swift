/// Rule 2: the doctor gives one verdict, and passes only the checks that it could make.
extension FormationRules {
    var verdictViolations: [Violation] {
        let inContact = snapshot.reports.filter { snapshot.hosts[$0.host].process == .inContact }
        let partitioned = snapshot.reports.filter { snapshot.hosts[$0.host].process != .inContact }
        let verdicts = Set(inContact.map(\.verdict))
        let isUnanimous = verdicts.count <= 1 && !verdicts.contains(nil)
        let disagreement = isUnanimous ? [] : inContact.map(\.quorumSummary)
        let falseClaims = partitioned.filter { $0.spareVoters > 0 }.map { "without contact, \($0.quorumSummary)" }
        return violation(of: .sameVerdict, disagreement + falseClaims)
    }

    var linkViolations: [Violation] {
        var evidence: [String] = []
        for member in snapshot.members {
            let unlinked = snapshot.voters.filter { $0 != member && !mayHaveLink(member, $0) }.map(\.identity.name)
            guard !unlinked.isEmpty else { continue }
            let check = "seen from \(member.identity.name)"
            let passing = snapshot.reports.filter { $0.rows.contains { $0.check == check && $0.isOK } }
            if !passing.isEmpty { evidence.append("\"\(check)\" is ok without a link to \(unlinked) for \(passing)") }
        }
        return violation(of: .brokenLink, evidence)
    }

    var addressViolations: [Violation] {
        var evidence: [String] = []
        for member in snapshot.members {
            let name = member.identity.name
            let passing = snapshot.reports.filter { report in
                let isFromCLI = report.caller != .api && !report.rows.isEmpty
                return isFromCLI && !mayReach(member, from: report.host) && !report.doubtsAddress(of: name)
            }
            if !passing.isEmpty {
                evidence.append("\(member.address) does not lead to \(name), but all its checks are ok for \(passing)")
            }
        }
        return violation(of: .wrongAddress, evidence)
    }

    private func mayHaveLink(_ one: FormationSnapshot.Member, _ other: FormationSnapshot.Member) -> Bool {
        snapshot.runningHosts(of: one).contains { source in
            snapshot.runningHosts(of: other).contains { target in
                plan.canDial(from: source, to: target) || plan.canDial(from: target, to: source)
            }
        }
    }

    private func mayReach(_ member: FormationSnapshot.Member, from host: Int) -> Bool {
        // Some systems resolve their own host name without DNS.
        let isOwnHostName = member.address.hasPrefix(MachineNetwork.hostName(host))
        let destination = isOwnHostName ? host : plan.destination(of: member.address, from: host)
        return snapshot.runningHosts(of: member).contains { $0 == destination }
    }
}

extension DoctorReport {
    /// Whether a row reports a problem with the member, or says that the addresses were not checked.
    fileprivate func doubtsAddress(of name: String) -> Bool {
        rows.contains { row in
            guard !row.isOK, !FormationRules.expectedWarnings.contains(row.check) else { return false }
            let isAboutAddresses = row.check.contains("connections") || row.check.contains("address")
            let words = "\(row.check) \(row.detail)".split { !$0.isLetter && !$0.isNumber }
            return words.contains { $0 == name } || (row.outcome == "skipped" && isAboutAddresses)
        }
    }
}
