package import JOSE
import Notation

/// Checks the cluster's signing keys and the keys of external issuers.
extension Diagnosis {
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
}
