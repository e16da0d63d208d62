import Bodies
package import JOSE

/// Checks the cluster as a whole, and the member that responded.
extension Diagnosis {
    /// Checks one member's response to `GET /1.0/cluster/status`.
    package func cluster(_ status: JSON) -> [Finding] {
        let members = ListedMember.all(in: status)
        let supported: [ListedMember] = members.filter { !$0.isUnsupported }
        var findings = [advisingUpgrade(leader(status), members), respondingMember(status)]
        if let finding = clusterTime(status) { findings.append(finding) }
        findings += [advisingUpgrade(quorum(members), members), unsupportedVersions(members) ?? versions(members)]
        for member in supported { findings += memberFindings(member) }
        findings += addressFindings(supported)
        return findings
    }

    /// An unsupported voter counts as offline, but needs neither a recovery nor a removal.
    private func advisingUpgrade(_ finding: Finding, _ members: [ListedMember]) -> Finding {
        guard finding.outcome != .good, members.contains(where: { $0.isUnsupported && $0.isVoter }) else {
            return finding
        }
        var copy: Finding = finding
        copy.advice = "upgrade the voters that the check versions names, and start any that are offline"
        return copy
    }

    private func leader(_ status: JSON) -> Finding {
        if let leader = status["leader"]?.stringValue {
            return Finding(
                check: "leader", outcome: .good,
                detail: "\(leader) leads the cluster in term \(Self.text(status["term"]))")
        }
        let advice =
            Self.reachesMajority(status)
            ? "a majority of the voters is online, so check their disks and the links between them; an election needs both"
            : "start the offline members; if a majority of the voters is permanently lost, run `credence member recover`"
        return Finding(
            check: "leader", outcome: .failure, detail: "this member has no leader, so writes are not possible",
            advice: advice, alarm: "no-leader")
    }

    private func respondingMember(_ status: JSON) -> Finding {
        func failure(_ reason: String, advice: String, alarm: String) -> Finding {
            Finding(check: "this member", outcome: .failure, detail: reason, advice: advice, alarm: alarm)
        }
        if let reason = status["halted"]?.stringValue {
            if let cause: HaltCause = status[HaltCause.fieldName]?.stringValue.flatMap(HaltCause.init) {
                let advice: String =
                    cause == .supersededVerifier
                    ? "wait for this verifier to follow automatically; if it has not within a minute, run 'credence doctor' on the successor"
                    : "stop this member, run `credence member wipe`, and join again"
                return failure(reason, advice: advice, alarm: "a-member-was-superseded")
            }
            return failure(
                reason, advice: "restart the member; its log says whether a restart is enough",
                alarm: "a-member-left-the-log")
        }
        if let reason = status["out_of_service"]?.stringValue {
            return failure(
                reason, advice: "run 'credence member heal' on this member's machine", alarm: "out-of-service")
        }
        if let reason = status["storage_trouble"]?.stringValue {
            return failure(
                reason, advice: "free space on this member's disk, or replace the disk", alarm: "the-disk-is-full")
        }
        if status["recovering"] == true {
            return Finding(
                check: "this member", outcome: .warning,
                detail:
                    "the disk lost acknowledged log entries; the member is fetching them again and does not vote until it has them",
                alarm: "recovering")
        }
        return Finding(
            check: "this member", outcome: .good,
            detail: "replicating normally, applied index \(Self.text(status["applied_index"]))")
    }

    private func unsupportedVersions(_ members: [ListedMember]) -> Finding? {
        let names: [String] = members.filter(\.isUnsupported).map(\.label)
        guard !names.isEmpty else { return nil }
        return Finding(
            check: "versions", outcome: .failure,
            detail:
                "these members last ran an unsupported version, or held an old feature level: \(names.joined(separator: ", "))",
            advice: "upgrade them to the version of this member", alarm: "two-versions")
    }

    private func versions(_ members: [ListedMember]) -> Finding {
        let versions = Set(members.compactMap { $0.json["version"]?.stringValue }).sorted()
        if versions.count > 1 {
            return Finding(
                check: "versions", outcome: .warning, detail: "members run \(versions.joined(separator: " and "))",
                advice: "upgrade the older members; new features stay disabled until then", alarm: "two-versions")
        }
        return Finding(check: "versions", outcome: .good, detail: versions.first ?? "unknown")
    }

    /// Checks the result of `GET /readyz`. `failure` is nil if the member is ready.
    package func readiness(_ failure: Unreadiness?) -> Finding {
        guard let failure else { return Finding(check: "ready", outcome: .good, detail: "this member verifies tokens") }
        let reason: String = failure.reason
        if failure.isSuperseded {
            return Finding(
                check: "ready", outcome: .failure, detail: reason, advice: "see the other checks",
                alarm: "a-member-was-superseded")
        }
        if failure.code == .notReachable {
            return Finding(
                check: "ready", outcome: .failure, detail: reason,
                advice: "wait for DNS to follow the member's new address, or check --advertise and firewalls",
                alarm: "other-members-cannot-connect")
        }
        let alarm: String =
            switch failure.code {
            case .clockUnsure: "the-time-is-not-known"
            case .outOfService: "out-of-service"
            default: "a-member-rejects-all-tokens-member_stale"
            }
        return Finding(
            check: "ready", outcome: .failure, detail: reason,
            advice:
                "a member verifies tokens only while it is in contact with a leader that has a quorum; see the other checks",
            alarm: alarm)
    }
}
