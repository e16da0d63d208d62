import Crypto
package import JOSE
import Notation
import Tokens

/// Turns API responses of members into findings for operators. It performs no I/O. Times are in Unix seconds.
package struct Diagnosis: Sendable {
    let now: Int64

    package init(now: Int64) { self.now = now }

    static let skewWarningMilliseconds: Int64 = 500
    static let skewFailureMilliseconds: Int64 = 5_000
    static let lagWarning: Int64 = 1_000
    static let expiryWarningSeconds: Int64 = 30 * 86_400
    static let listWarningSeconds: Int64 = 86_400

    private static let superseded: String = "this member has been superseded"

    /// Checks one member's response to `GET /1.0/cluster/status`.
    package func cluster(_ status: JSON) -> [Finding] {
        let members = status["members"]?.arrayValue ?? []
        return [leader(status), member(status)] + time(status) + [quorum(members), versions(members)]
            + members.flatMap(member(of:))
    }

    private static func text(_ value: JSON?) -> String {
        switch value {
        case nil, .null: "-"
        case .string(let text): text
        case let other?: other.encodedString
        }
    }

    private static func reachesMajority(_ status: JSON) -> Bool {
        let voters: [JSON] = (status["members"]?.arrayValue ?? []).filter { $0["role"] == "voter" }
        return 2 * voters.count { $0["state"] == "online" } > voters.count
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

    /// Replicas that share a join token are named after their IDs, and are expected to come and go.
    private func isReplaceable(_ entry: JSON) -> Bool {
        guard entry["role"] != "voter", let id: String = entry["id"]?.stringValue else { return false }
        return entry["name"]?.stringValue?.hasSuffix("-" + id.prefix(8)) == true
    }

    private func member(of entry: JSON) -> [Finding] {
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

    /// Members that run 0.1.0 do not report `log_ahead_ms`.
    private func time(_ status: JSON) -> [Finding] {
        guard let ahead = status["log_ahead_ms"] else { return [] }
        if ahead == .null, !Self.reachesMajority(status) {
            return [
                Finding(
                    check: "cluster's time", outcome: .failure,
                    detail: "this member cannot determine the time until it reaches a majority of the voters",
                    advice: "start the offline voters, or check DNS and the network between them and this member",
                    alarm: "a-member-is-silent")
            ]
        }
        guard let ahead = ahead.integerValue else {
            return [
                Finding(
                    check: "cluster's time", outcome: .failure,
                    detail:
                        "this member cannot determine the time: the clocks of most voters have just jumped, or differ too much",
                    advice:
                        "synchronize the clocks of all members (timedatectl set-ntp true); the check passes ten seconds after a majority agrees",
                    alarm: "the-time-is-not-known")
            ]
        }
        guard ahead >= Self.logAheadMilliseconds else { return [] }
        return [
            Finding(
                check: "log's time", outcome: .failure,
                detail: "\(Self.span(ahead)) ahead: changes were timestamped in the future because clocks were wrong",
                advice: "correct the clocks, then run credence cluster set-time", alarm: "the-log-is-dated-ahead")
        ]
    }

    private static let logAheadMilliseconds: Int64 = 60_000

    /// Formats a duration in a readable unit.
    static func span(_ milliseconds: Int64) -> String {
        let seconds = milliseconds.magnitude / 1_000
        switch seconds {
        case 0..<10: return "\(milliseconds.magnitude) ms"
        case 10..<120: return "\(seconds) s"
        case 120..<7_200: return "\(seconds / 60) min"
        case 7_200..<172_800: return "\(seconds / 3_600) h"
        default: return "\(seconds / 86_400) d"
        }
    }

    private func clock(_ entry: JSON, _ name: String) -> Finding {
        let check = "clock of \(name)"
        if let error = entry["clock_error_ms"]?.integerValue {
            let detail = "\(Self.span(error)) \(error < 0 ? "behind" : "ahead of") the cluster's time"
            guard error.magnitude >= UInt64(Self.skewWarningMilliseconds) else {
                return Finding(check: check, outcome: .good, detail: detail)
            }
            return Finding(
                check: check, outcome: error.magnitude >= UInt64(Self.skewFailureMilliseconds) ? .failure : .warning,
                detail: detail,
                advice: "run timedatectl set-ntp true on that machine")
        }
        guard let skew = entry["clock_skew_ms"]?.integerValue else {
            return Finding(check: check, outcome: .skipped, detail: "the member has not reported its time yet")
        }
        let size = skew.magnitude
        let detail = "\(size) ms \(skew < 0 ? "behind" : "ahead of") this member"
        let advice =
            "enable NTP on both machines (timedatectl set-ntp true); each member checks token times against its own clock"
        if size >= UInt64(Self.skewFailureMilliseconds) {
            return Finding(check: check, outcome: .failure, detail: detail, advice: advice)
        }
        if size >= UInt64(Self.skewWarningMilliseconds) {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }

    private func certificate(_ entry: JSON, _ name: String) -> [Finding] {
        guard let text = entry["certificate_expires_at"]?.stringValue, let expiresAt = RFC3339.seconds(text) else {
            return []
        }
        return [
            expiry(
                "certificate of \(name)", expiresAt,
                advice: "the leader should renew it automatically; check the leader's log for the reason"
            ).explained(by: "a-members-certificate")
        ]
    }

    private func expiry(
        _ check: String, _ expiresAt: Int64, advice: String, warningSeconds: Int64 = Self.expiryWarningSeconds
    ) -> Finding {
        let detail = "valid until \(RFC3339.text(expiresAt))"
        if expiresAt <= now {
            return Finding(check: check, outcome: .failure, detail: "expired: was \(detail)", advice: advice)
        }
        if expiresAt - now < warningSeconds {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }

    /// Checks the server certificate in the response to `GET /1.0`.
    package func serverCertificate(_ server: JSON) -> Finding {
        clientsCertificate(server).explained(by: "the-certificate-that-clients-see")
    }

    private func clientsCertificate(_ server: JSON) -> Finding {
        let check = "certificate for clients"
        guard let pem = server["environment"]?["certificate"]?.stringValue, let certificate = try? Certificate(pem: pem)
        else {
            return Finding(
                check: check, outcome: .skipped, detail: "the member does not disclose the certificate to this caller")
        }
        if ServerNames.isCustom(in: server) {
            let advice =
                "check the job that renews your certificate, and install a valid one with credence cluster update-certificate CERTIFICATE KEY"
            return early(check, certificate, advice: advice)
                ?? expiry(
                    check, certificate.notAfterAt, advice: advice,
                    warningSeconds: ServerCertificateWarning.seconds(before: certificate))
        }
        if let early = early(
            check, certificate,
            advice:
                "run credence cluster update-certificate --reset; clients that pinned the old certificate must trust the new one"
        ) {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice:
                "a certificate from the cluster CA is renewed automatically; replace a custom one with credence cluster update-certificate"
        )
    }

    /// Checks the responses to `GET /1.0` and `GET /1.0/cluster/status`. Returns nil if no member address is missing
    /// from the server certificate.
    package func serverNames(_ server: JSON, _ status: JSON) -> Finding? {
        let missing = ServerNames.missing(in: server, of: status)
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: "certificate for clients", outcome: .warning,
            detail:
                "the certificate does not include \(missing.joined(separator: ", ")): clients that verify the host name cannot connect there",
            advice:
                "run credence cluster update-certificate --reset; clients that pinned the old certificate must trust the new one",
            alarm: "the-certificate-that-clients-see")
    }

    /// Checks the cluster CA certificate in the response to `GET /1.0`. Clients that do not pin the server certificate
    /// trust this CA. Returns nil if the response has no readable CA certificate.
    package func authority(_ server: JSON) -> Finding? {
        let check = "certificate of the CA"
        guard let pem = server["environment"]?["certificate_authority"]?.stringValue,
            let certificate = try? Certificate(pem: pem)
        else { return nil }
        if let early = early(
            check, certificate,
            advice: "run credence cluster rotate-authority --overlap 0, then give clients the new CA certificate")
        {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice:
                "run credence cluster rotate-authority, and have clients trust both CA certificates until the overlap ends"
        )
        .explained(by: "the-certificate-that-clients-see")
    }

    /// Returns a failure if the certificate is not valid yet.
    private func early(_ check: String, _ certificate: Certificate, advice: String) -> Finding? {
        guard certificate.notBeforeAt > now else { return nil }
        return Finding(
            check: check, outcome: .failure,
            detail:
                "not valid before \(RFC3339.text(certificate.notBeforeAt)): the certificate was issued while a clock was ahead",
            advice: advice, alarm: "the-certificate-that-clients-see")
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

    /// Checks the response to `GET /1.0/keys`.
    package func keys(_ keys: JSON) -> Finding {
        let active = (keys.arrayValue ?? []).filter { $0["state"] == "active" }.compactMap {
            $0["algorithm"]?.stringValue
        }
        guard !active.isEmpty else {
            return Finding(
                check: "signing keys", outcome: .failure,
                detail: "no signing key is active, so tokens cannot be issued",
                advice: "run credence key rotate", alarm: "signing-keys")
        }
        return Finding(
            check: "signing keys", outcome: .good, detail: "active: \(Set(active).sorted().joined(separator: ", "))")
    }

    /// Checks the response to `GET /1.0/crls`.
    package func revocationLists(_ lists: JSON) -> [Finding] {
        (lists.arrayValue ?? []).compactMap { list in
            guard let text = list["next_update"]?.stringValue, let next = RFC3339.seconds(text) else { return nil }
            let isOwn = (list["authority"] ?? .null) == .null
            let check = isOwn ? "the cluster's CRL" : "CRL of \(Self.text(list["issuer"]))"
            let advice =
                isOwn
                ? "the leader should sign a new CRL automatically; check the leader's log for the reason"
                : "import a current CRL with credence authority import-crl, or set --crl-url on the authority"
            let alarm = isOwn ? "the-clusters-own-crl" : "an-authoritys-crl"
            if next <= now {
                return Finding(
                    check: check, outcome: .failure, detail: "overdue since \(text)", advice: advice, alarm: alarm)
            }
            if next - now < Self.listWarningSeconds {
                return Finding(
                    check: check, outcome: .warning, detail: "next update due \(text)", advice: advice, alarm: alarm)
            }
            return Finding(check: check, outcome: .good, detail: "next update due \(text)")
        }
    }

    /// Checks the response to `GET /1.0/issuers`.
    package func issuers(_ issuers: JSON) -> [Finding] {
        (issuers.arrayValue ?? []).map { issuer in
            let name = Self.text(issuer["name"])
            let check = "issuer \(name)"
            guard let fault = issuer["fault"]?.stringValue else {
                let skipped = issuer["skipped_keys"]?.arrayValue ?? []
                let detail =
                    "\(issuer["keys"]?.arrayValue?.count ?? 0) keys, last fetched \(Self.text(issuer["fetched_at"]))"
                    + skipped.map { "; skipped \(Self.text($0["reason"]))" }.joined()
                guard skipped.contains(where: { $0["other_use"] != true }) else {
                    return Finding(check: check, outcome: .good, detail: detail)
                }
                return Finding(
                    check: check, outcome: .warning, detail: detail,
                    advice: "tokens signed with a skipped key are rejected; replace or remove the key at the issuer",
                    alarm: "an-issuers-keys")
            }
            let since =
                issuer["fault_since"]?.stringValue.flatMap(RFC3339.seconds).map {
                    "for \(Self.span(max(0, now - $0) * 1_000))"
                } ?? ""
            return Finding(
                check: check, outcome: .warning,
                detail: "fetching the issuer's keys has been failing \(since): \(fault)",
                advice:
                    "cached keys remain valid; fix the reported problem, or upload the keys with credence issuer edit \(ShellWord.quoted(name)) --keys FILE",
                alarm: "an-issuers-keys")
        }
    }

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
                return hearing(
                    name,
                    silent: (status["members"]?.arrayValue ?? []).filter {
                        $0["state"] != "online" && !isReplaceable($0)
                    }.compactMap {
                        $0["name"]?.stringValue
                    })
            }
        }
    }

    /// Like `reachability`, but uses what the other members reported to the member that returned `status`. Older
    /// members do not report this and are skipped.
    package func hearing(_ status: JSON) -> [Finding] {
        let members = status["members"]?.arrayValue ?? []
        return members.compactMap { member in
            guard let name = member["name"]?.stringValue, let heard = member["hears"]?.arrayValue else { return nil }
            // Replicas communicate only with voters.
            let neighbours = members.filter { $0["role"] == "voter" || member["role"] == "voter" && !isReplaceable($0) }
                .compactMap {
                    $0["name"]?.stringValue
                }
            return hearing(name, silent: neighbours.filter { $0 != name && !heard.contains(.string($0)) })
        }
    }

    private func hearing(_ name: String, silent: [String]) -> Finding {
        let check = "seen from \(name)"
        guard !silent.isEmpty else { return Finding(check: check, outcome: .good, detail: "can reach all members") }
        return Finding(
            check: check, outcome: .failure, detail: "cannot reach \(silent.joined(separator: ", "))",
            advice: "open the port between these machines in both directions", alarm: "members-do-not-reach-each-other")
    }
}
