import Crypto
package import JOSE
import Notation

/// What the answers of members mean for who runs them. Values in, values out; times in Unix seconds.
package struct Diagnosis: Sendable {
    let now: Int64

    package init(now: Int64) { self.now = now }

    static let skewWarningMilliseconds: Int64 = 500
    static let skewFailureMilliseconds: Int64 = 5_000
    static let lagWarning: Int64 = 1_000
    static let expiryWarningSeconds: Int64 = 30 * 86_400
    static let listWarningSeconds: Int64 = 86_400

    /// Of `GET /1.0/cluster/status` of one member.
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

    private func leader(_ status: JSON) -> Finding {
        if let leader = status["leader"]?.stringValue {
            return Finding(
                check: "leader", outcome: .good, detail: "\(leader) leads, term \(Self.text(status["term"]))")
        }
        return Finding(
            check: "leader", outcome: .failure, detail: "this member knows of no leader, so nothing can be changed",
            advice:
                "start the members that are offline; if most of the voters are lost for ever: credence member recover",
            alarm: "no-leader")
    }

    private func member(_ status: JSON) -> Finding {
        let troubles = [
            ("halted", "restart it; its log says whether that helps", "a-member-left-the-log"),
            ("out_of_service", "credence member heal", "out-of-service"),
            ("storage_trouble", "make room on its disk, or replace the disk", "the-disk-is-full"),
        ]
        for (name, advice, alarm) in troubles {
            guard let reason = status[name]?.stringValue else { continue }
            return Finding(check: "this member", outcome: .failure, detail: reason, advice: advice, alarm: alarm)
        }
        if status["recovering"] == true {
            return Finding(
                check: "this member", outcome: .warning,
                detail: "its disk lost what it had acknowledged; it gets that back and does not vote until then",
                alarm: "recovering")
        }
        return Finding(
            check: "this member", outcome: .good,
            detail: "takes part in the log, applied index \(Self.text(status["applied_index"]))")
    }

    private func quorum(_ members: [JSON]) -> Finding {
        let voters = members.filter { $0["role"] == "voter" }
        let online = voters.count { $0["state"] == "online" }
        let needed = voters.count / 2 + 1
        let spare = online - needed
        let detail = "\(online) of \(voters.count) voters online, \(needed) needed"
        if spare < 0 {
            return Finding(
                check: "quorum", outcome: .failure, detail: detail,
                advice: "start the voters that are offline; if they are lost for ever: credence member recover",
                alarm: "few-voters")
        }
        if spare == 0 {
            return Finding(
                check: "quorum", outcome: .warning, detail: "\(detail): none may fail",
                advice: online < voters.count
                    ? "bring the others back, or replace them: credence cluster remove, then cluster add"
                    : "add members: credence cluster add NAME", alarm: "few-voters")
        }
        return Finding(check: "quorum", outcome: .good, detail: "\(detail): \(spare) may fail")
    }

    private func versions(_ members: [JSON]) -> Finding {
        let versions = Set(members.compactMap { $0["version"]?.stringValue }).sorted()
        if versions.count > 1 {
            return Finding(
                check: "versions", outcome: .warning, detail: "members run \(versions.joined(separator: " and "))",
                advice: "upgrade the older ones; new kinds of changes wait for that", alarm: "two-versions")
        }
        return Finding(check: "versions", outcome: .good, detail: versions.first ?? "unknown")
    }

    private func member(of entry: JSON) -> [Finding] {
        let name = entry["name"]?.stringValue ?? "?"
        guard entry["state"] == "online" else {
            let silence =
                entry["last_contact_ms"]?.integerValue.map { "no word for \($0 / 1_000) s" }
                ?? "no word since this member started"
            return [
                Finding(
                    check: "member \(name)", outcome: .failure, detail: silence,
                    advice:
                        "look at its process and its log (journalctl -u credence); if the machine is gone: credence cluster remove \(name)",
                    alarm: "a-member-is-silent")
            ] + certificate(entry, name)
        }
        return [progress(entry, name), clock(entry, name).explained(by: "a-clock-is-wrong")] + certificate(entry, name)
    }

    private func progress(_ entry: JSON, _ name: String) -> Finding {
        if let lag = entry["lag"]?.integerValue, lag > Self.lagWarning {
            return Finding(
                check: "member \(name)", outcome: .warning, detail: "\(lag) entries behind",
                advice: "wait, if it has just started; else look at the load of its disk and network",
                alarm: "a-member-is-behind")
        }
        return Finding(
            check: "member \(name)", outcome: .good, detail: "online, \(Self.text(entry["role"])), up to date")
    }

    /// Members of 0.1.0 do not tell.
    private func time(_ status: JSON) -> [Finding] {
        guard let ahead = status["log_ahead_ms"] else { return [] }
        guard let ahead = ahead.integerValue else {
            return [
                Finding(
                    check: "cluster's time", outcome: .failure,
                    detail: "unknown to this member: most voters' clocks have just moved, or differ too much",
                    advice:
                        "set the clocks of all members (timedatectl set-ntp true); it is known ten seconds after most of them agree",
                    alarm: "the-time-is-not-known")
            ]
        }
        guard ahead >= Self.logAheadMilliseconds else { return [] }
        return [
            Finding(
                check: "log's time", outcome: .failure,
                detail: "\(Self.span(ahead)) ahead: clocks that were wrong have dated changes in the future",
                advice: "credence cluster set-time", alarm: "the-log-is-dated-ahead")
        ]
    }

    private static let logAheadMilliseconds: Int64 = 60_000

    /// As an operator would say it.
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
                advice: "on that machine: timedatectl set-ntp true")
        }
        guard let skew = entry["clock_skew_ms"]?.integerValue else {
            return Finding(check: check, outcome: .skipped, detail: "it has not said its time yet")
        }
        let size = skew.magnitude
        let detail = "\(size) ms \(skew < 0 ? "behind" : "ahead of") this member"
        let advice =
            "set up NTP on both (timedatectl set-ntp true); a token's times are judged by each member's own clock"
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
                advice: "the leader renews it by itself; its log says why it does not"
            ).explained(by: "a-members-certificate")
        ]
    }

    private func expiry(_ check: String, _ expiresAt: Int64, advice: String) -> Finding {
        let detail = "until \(RFC3339.text(expiresAt))"
        if expiresAt <= now {
            return Finding(check: check, outcome: .failure, detail: "expired: \(detail)", advice: advice)
        }
        if expiresAt - now < Self.expiryWarningSeconds {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }

    /// Of `GET /1.0`: what clients see.
    package func serverCertificate(_ server: JSON) -> Finding {
        clientsCertificate(server).explained(by: "the-certificate-that-clients-see")
    }

    private func clientsCertificate(_ server: JSON) -> Finding {
        let check = "certificate for clients"
        guard let pem = server["environment"]?["certificate"]?.stringValue, let certificate = try? Certificate(pem: pem)
        else {
            return Finding(check: check, outcome: .skipped, detail: "the member does not tell it to this caller")
        }
        if let early = early(
            check, certificate,
            advice:
                "credence cluster update-certificate --reset; clients that pinned the former one must trust the new one"
        ) {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice: "one of the cluster's CA is renewed by itself; your own: credence cluster update-certificate")
    }

    /// Of `GET /1.0` and the status. Nil where every member can be checked by its address.
    package func serverNames(_ server: JSON, _ status: JSON) -> Finding? {
        let missing = ServerNames.missing(in: server, of: status)
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: "certificate for clients", outcome: .warning,
            detail:
                "it does not name \(missing.joined(separator: ", ")): clients that check the name do not talk to them",
            advice:
                "credence cluster update-certificate --reset; clients that pinned the former one must trust the new one",
            alarm: "the-certificate-that-clients-see")
    }

    /// Of `GET /1.0` too: whom clients trust that do not pin a certificate. Nil where there is nothing to tell.
    package func authority(_ server: JSON) -> Finding? {
        let check = "certificate of the CA"
        guard let pem = server["environment"]?["certificate_authority"]?.stringValue,
            let certificate = try? Certificate(pem: pem)
        else { return nil }
        if let early = early(
            check, certificate, advice: "credence cluster rotate-authority --overlap 0, then give clients the new one")
        {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice: "credence cluster rotate-authority, and give clients both until the overlap ends"
        )
        .explained(by: "the-certificate-that-clients-see")
    }

    /// For a certificate that nobody accepts yet.
    private func early(_ check: String, _ certificate: Certificate, advice: String) -> Finding? {
        guard certificate.notBeforeAt > now else { return nil }
        return Finding(
            check: check, outcome: .failure,
            detail:
                "no client accepts it before \(RFC3339.text(certificate.notBeforeAt)): it was made while a clock was ahead",
            advice: advice, alarm: "the-certificate-that-clients-see")
    }

    /// Of `GET /readyz`.
    package func readiness(_ reason: String?) -> Finding {
        guard let reason else { return Finding(check: "ready", outcome: .good, detail: "this member verifies tokens") }
        return Finding(
            check: "ready", outcome: .failure, detail: reason,
            advice:
                "a member verifies tokens once it has heard from a leader with a majority behind it; see the lines below",
            alarm: reason.hasPrefix("clock_unsure")
                ? "the-time-is-not-known"
                : reason.hasPrefix("out_of_service") ? "out-of-service" : "a-member-rejects-all-tokens-member_stale")
    }

    /// Of `GET /1.0/keys`.
    package func keys(_ keys: JSON) -> Finding {
        let active = (keys.arrayValue ?? []).filter { $0["state"] == "active" }.compactMap {
            $0["algorithm"]?.stringValue
        }
        guard !active.isEmpty else {
            return Finding(
                check: "signing keys", outcome: .failure, detail: "none is active, so no token can be made",
                advice: "credence key rotate", alarm: "signing-keys")
        }
        return Finding(
            check: "signing keys", outcome: .good, detail: "active: \(Set(active).sorted().joined(separator: ", "))")
    }

    /// Of `GET /1.0/crls`.
    package func revocationLists(_ lists: JSON) -> [Finding] {
        (lists.arrayValue ?? []).compactMap { list in
            guard let text = list["next_update"]?.stringValue, let next = RFC3339.seconds(text) else { return nil }
            let isOwn = (list["authority"] ?? .null) == .null
            let check = isOwn ? "the cluster's CRL" : "CRL of \(Self.text(list["issuer"]))"
            let advice =
                isOwn
                ? "the leader signs it anew by itself; its log says why it does not"
                : "credence authority import-crl, or give the authority a --crl-url"
            let alarm = isOwn ? "the-clusters-own-crl" : "an-authoritys-crl"
            if next <= now {
                return Finding(
                    check: check, outcome: .failure, detail: "overdue since \(text)", advice: advice, alarm: alarm)
            }
            if next - now < Self.listWarningSeconds {
                return Finding(
                    check: check, outcome: .warning, detail: "next due \(text)", advice: advice, alarm: alarm)
            }
            return Finding(check: check, outcome: .good, detail: "next due \(text)")
        }
    }

    /// Of `GET /1.0/issuers`.
    package func issuers(_ issuers: JSON) -> [Finding] {
        (issuers.arrayValue ?? []).map { issuer in
            let name = Self.text(issuer["name"])
            let check = "issuer \(name)"
            guard let fault = issuer["fault"]?.stringValue else {
                return Finding(
                    check: check, outcome: .good,
                    detail:
                        "\(issuer["keys"]?.arrayValue?.count ?? 0) keys, last seen \(Self.text(issuer["fetched_at"]))")
            }
            let since =
                issuer["fault_since"]?.stringValue.flatMap(RFC3339.seconds).map {
                    "for \(Self.span(max(0, now - $0) * 1_000))"
                } ?? ""
            return Finding(
                check: check, outcome: .warning, detail: "its keys cannot be fetched \(since): \(fault)",
                advice:
                    "the keys that are known stay good; mend what is named, or give new keys by hand: credence issuer set \(name) --keys FILE",
                alarm: "an-issuers-keys")
        }
    }

    /// Why a member was not asked what it hears.
    package struct NoAnswer: Error, Equatable {
        let reason: String

        package init(_ reason: String) { self.reason = reason }
    }

    /// What each member says of the others.
    ///
    /// - Parameter answers: by name; the status, or why there is none.
    package func reachability(_ answers: [(name: String, status: Result<JSON, NoAnswer>)]) -> [Finding] {
        answers.map { name, answer in
            switch answer {
            case .failure(let failure):
                return Finding(
                    check: "seen from \(name)", outcome: .warning,
                    detail: "it cannot be asked from here: \(failure.reason)",
                    advice: "is its address right (credence cluster address), and its port open to this machine?",
                    alarm: "members-do-not-reach-each-other")
            case .success(let status):
                return hearing(
                    name,
                    silent: (status["members"]?.arrayValue ?? []).filter { $0["state"] != "online" }.compactMap {
                        $0["name"]?.stringValue
                    })
            }
        }
    }

    /// The same, by what members tell the one whose status this is. Older ones do not.
    package func hearing(_ status: JSON) -> [Finding] {
        let members = status["members"]?.arrayValue ?? []
        return members.compactMap { member in
            guard let name = member["name"]?.stringValue, let heard = member["hears"]?.arrayValue else { return nil }
            // Replicas keep to the voters.
            let neighbours = members.filter { $0["role"] == "voter" || member["role"] == "voter" }.compactMap {
                $0["name"]?.stringValue
            }
            return hearing(name, silent: neighbours.filter { $0 != name && !heard.contains(.string($0)) })
        }
    }

    private func hearing(_ name: String, silent: [String]) -> Finding {
        let check = "seen from \(name)"
        guard !silent.isEmpty else { return Finding(check: check, outcome: .good, detail: "all members answer it") }
        return Finding(
            check: check, outcome: .failure, detail: "does not hear \(silent.joined(separator: ", "))",
            advice: "open the port between these machines, both ways", alarm: "members-do-not-reach-each-other")
    }
}
