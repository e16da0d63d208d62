package import JOSE

/// Checks the cluster as a whole, and the member that responded.
extension Diagnosis {
    /// Checks one member's response to `GET /1.0/cluster/status`.
    package func cluster(_ status: JSON) -> [Finding] {
        let members = status["members"]?.arrayValue ?? []
        return [leader(status), member(status)] + time(status) + [quorum(members), versions(members)]
            + members.flatMap(member(of:))
    }

    private func leader(_ status: JSON) -> Finding {
        if let leader = status["leader"]?.stringValue {
            return Finding(
                check: "leader", outcome: .good,
                detail: "\(leader) leads the cluster in term \(Self.text(status["term"]))")
        }
        return Finding(
            check: "leader", outcome: .failure, detail: "this member has no leader, so writes are not possible",
            advice:
                Self.reachesMajority(status)
                ? "a majority of the voters is online, so check their disks and the links between them; an election needs both"
                : "start the offline members; if a majority of the voters is permanently lost, run credence member recover",
            alarm: "no-leader")
    }

    private func member(_ status: JSON) -> Finding {
        if let reason = status["halted"]?.stringValue, reason.hasPrefix(Self.superseded) {
            return Finding(
                check: "this member", outcome: .failure, detail: reason,
                advice: "stop this member, run credence member wipe, and join again", alarm: "a-member-was-superseded")
        }
        let troubles = [
            ("halted", "restart the member; its log says whether a restart is enough", "a-member-left-the-log"),
            ("out_of_service", "run credence member heal on this member", "out-of-service"),
            ("storage_trouble", "free space on this member's disk, or replace the disk", "the-disk-is-full"),
        ]
        for (name, advice, alarm) in troubles {
            guard let reason = status[name]?.stringValue else { continue }
            return Finding(check: "this member", outcome: .failure, detail: reason, advice: advice, alarm: alarm)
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

    private func quorum(_ members: [JSON]) -> Finding {
        let voters = members.filter { $0["role"] == "voter" }
        let online = voters.count { $0["state"] == "online" }
        let needed = voters.count / 2 + 1
        let unable: [String] = voters.filter {
            $0["state"] == "online" && ($0["trouble"] == "storage" || $0["trouble"] == "recovering")
        }.map { Self.text($0["name"]) }
        let spare = online - unable.count - needed
        let exception: String = unable.isEmpty ? "" : " (\(unable.joined(separator: ", ")) cannot commit)"
        let detail = "\(online) of \(voters.count) voters online\(exception), \(needed) needed"
        if !unable.isEmpty, spare <= 0, online >= needed {
            return Finding(
                check: "quorum", outcome: spare < 0 ? .failure : .warning,
                detail: spare < 0 ? detail : "\(detail): none may fail",
                advice: "repair the voters that cannot commit; see their own checks", alarm: "few-voters")
        }
        if spare < 0 {
            return Finding(
                check: "quorum", outcome: .failure, detail: detail,
                advice: "start the offline voters; if they are permanently lost, run credence member recover",
                alarm: "few-voters")
        }
        if spare == 0 {
            return Finding(
                check: "quorum", outcome: .warning, detail: "\(detail): none may fail",
                advice: online < voters.count
                    ? "restart the offline voters, or replace them with credence cluster remove and credence cluster add"
                    : "add members with credence cluster add NAME", alarm: "few-voters")
        }
        return Finding(check: "quorum", outcome: .good, detail: "\(detail): \(spare) may fail")
    }

    private func versions(_ members: [JSON]) -> Finding {
        let versions = Set(members.compactMap { $0["version"]?.stringValue }).sorted()
        if versions.count > 1 {
            return Finding(
                check: "versions", outcome: .warning, detail: "members run \(versions.joined(separator: " and "))",
                advice: "upgrade the older members; new features stay disabled until then", alarm: "two-versions")
        }
        return Finding(check: "versions", outcome: .good, detail: versions.first ?? "unknown")
    }

    /// Checks the result of `GET /readyz`. `reason` is nil if the member is ready.
    package func readiness(_ reason: String?) -> Finding {
        guard let reason else { return Finding(check: "ready", outcome: .good, detail: "this member verifies tokens") }
        if reason.hasPrefix("out_of_service: \(Self.superseded)") {
            return Finding(
                check: "ready", outcome: .failure, detail: reason, advice: "see the other checks",
                alarm: "a-member-was-superseded")
        }
        if reason.hasPrefix("not_reachable") {
            return Finding(
                check: "ready", outcome: .failure, detail: reason,
                advice: "wait for DNS to follow the member's new address, or check --advertise and firewalls",
                alarm: "other-members-cannot-connect")
        }
        return Finding(
            check: "ready", outcome: .failure, detail: reason,
            advice:
                "a member verifies tokens only while it is in contact with a leader that has a quorum; see the other checks",
            alarm: reason.hasPrefix("clock_unsure")
                ? "the-time-is-not-known"
                : reason.hasPrefix("out_of_service") ? "out-of-service" : "a-member-rejects-all-tokens-member_stale")
    }
}
