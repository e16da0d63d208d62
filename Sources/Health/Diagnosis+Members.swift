import JOSE
import Notation

/// Checks each entry in the member list of a status.
extension Diagnosis {
    private static let lagWarningEntries: Int64 = 1_000

    func memberFindings(_ member: ListedMember) -> [Finding] {
        let name = member.name ?? "?"
        var findings: [Finding] = []
        if member.isOnline {
            findings.append(onlineMember(member, name: name))
            findings.append(clock(of: member, name: name).explained(by: "a-clock-is-wrong"))
        } else {
            findings.append(offlineMember(member, name: name))
        }
        if let finding = certificate(of: member, name: name) { findings.append(finding) }
        return findings
    }

    /// An offline replica that shares a join token is only a warning, because such replicas come and go.
    private func offlineMember(_ member: ListedMember, name: String) -> Finding {
        let detail =
            if let milliseconds = member.json["last_contact_ms"]?.integerValue {
                "no contact for \(milliseconds / 1_000) s"
            } else {
                "no contact since this member started"
            }
        return Finding(
            check: "member \(name)", outcome: member.isReplaceable ? .warning : .failure, detail: detail,
            advice:
                "check its process and its log (journalctl -u credence); if the machine is permanently lost, run `credence cluster remove \(ShellWord.quoted(name))`",
            alarm: "a-member-is-silent")
    }

    private func onlineMember(_ member: ListedMember, name: String) -> Finding {
        switch member.json["trouble"]?.stringValue {
        case "storage":
            return Finding(
                check: "member \(name)", outcome: .failure, detail: "online, but cannot write to its disk",
                advice: "free space on its disk, or replace the disk", alarm: "the-disk-is-full")
        case "slow_disk" where member.hasStalledDisk:
            return Finding(
                check: "member \(name)", outcome: .failure, detail: "online, but its disk has stalled",
                advice: "check its disk and the storage behind it; it rejects tokens while it lacks a committed change",
                alarm: "a-disk-is-slow")
        case "slow_disk":
            return Finding(
                check: "member \(name)", outcome: .warning,
                detail: "online, but a write to its disk has been pending for more than a second",
                advice:
                    "check the load and the I/O limits of its disk; it rejects tokens if it falls too far behind",
                alarm: "a-disk-is-slow")
        case "out_of_service":
            return Finding(
                check: "member \(name)", outcome: .failure, detail: "online, but out of service",
                advice: "run 'credence doctor' on that member", alarm: "out-of-service")
        case "recovering":
            return Finding(
                check: "member \(name)", outcome: .warning,
                detail: "online, but does not vote until it has fetched the entries that its disk lost",
                alarm: "recovering")
        default: break
        }
        if let voter = member.reachedThrough {
            return Finding(
                check: "member \(name)", outcome: .warning, detail: "online, but reachable only through \(voter)",
                advice:
                    "check the network and the firewalls between this member and \(name), and keep \(voter) running",
                alarm: "members-do-not-reach-each-other")
        }
        if let lag = member.json["lag"]?.integerValue, lag > Self.lagWarningEntries {
            return Finding(
                check: "member \(name)", outcome: .warning, detail: "\(lag) entries behind",
                advice: "if the member has just started, wait; otherwise check its disk and network load",
                alarm: "a-member-is-behind")
        }
        return Finding(
            check: "member \(name)", outcome: .good, detail: "online, \(Self.text(member.json["role"])), up to date")
    }
}
