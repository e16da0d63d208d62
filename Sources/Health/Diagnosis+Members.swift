import JOSE
import Notation

/// Checks each entry in the member list of a status.
extension Diagnosis {
    static let lagWarning: Int64 = 1_000

    func member(of entry: JSON) -> [Finding] {
        let name = entry["name"]?.stringValue ?? "?"
        guard entry["state"] == "online" else {
            let silence =
                entry["last_contact_ms"]?.integerValue.map { "no contact for \($0 / 1_000) s" }
                ?? "no contact since this member started"
            return [
                Finding(
                    check: "member \(name)", outcome: isReplaceable(entry) ? .warning : .failure, detail: silence,
                    advice:
                        "check its process and its log (journalctl -u credence); if the machine is permanently lost, run credence cluster remove \(ShellWord.quoted(name))",
                    alarm: "a-member-is-silent")
            ] + certificate(entry, name)
        }
        return [progress(entry, name), clock(entry, name).explained(by: "a-clock-is-wrong")] + certificate(entry, name)
    }

    private func progress(_ entry: JSON, _ name: String) -> Finding {
        switch entry["trouble"]?.stringValue {
        case "storage":
            return Finding(
                check: "member \(name)", outcome: .failure, detail: "online, but cannot write to its disk",
                advice: "free space on its disk, or replace the disk", alarm: "the-disk-is-full")
        case "slow_disk":
            return Finding(
                check: "member \(name)", outcome: .warning,
                detail: "online, but a write to its disk has been pending for more than a second",
                advice:
                    "check the load and the I/O limits of its disk; it rejects tokens while it cannot store committed changes",
                alarm: "a-disk-is-slow")
        case "out_of_service":
            return Finding(
                check: "member \(name)", outcome: .failure, detail: "online, but out of service",
                advice: "run credence doctor on that member", alarm: "out-of-service")
        case "recovering":
            return Finding(
                check: "member \(name)", outcome: .warning,
                detail: "online, but does not vote until it has fetched the entries that its disk lost",
                alarm: "recovering")
        default: break
        }
        if let lag = entry["lag"]?.integerValue, lag > Self.lagWarning {
            return Finding(
                check: "member \(name)", outcome: .warning, detail: "\(lag) entries behind",
                advice: "if the member has just started, wait; otherwise check its disk and network load",
                alarm: "a-member-is-behind")
        }
        return Finding(
            check: "member \(name)", outcome: .good, detail: "online, \(Self.text(entry["role"])), up to date")
    }
}
