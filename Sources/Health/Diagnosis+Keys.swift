package import JOSE
import Notation

/// Checks the cluster's signing keys and the keys of external issuers.
extension Diagnosis {
    /// Checks the response to `GET /1.0/keys`.
    package func keys(_ keys: JSON) -> Finding {
        let activeKeys = (keys.arrayValue ?? []).filter { $0["state"] == "active" }
        let algorithms = Set(activeKeys.compactMap { $0["algorithm"]?.stringValue }).sorted()
        guard !algorithms.isEmpty else {
            return Finding(
                check: "signing keys", outcome: .failure,
                detail: "no signing key is active, so tokens cannot be issued",
                advice: "run `credence key rotate`", alarm: "signing-keys")
        }
        return Finding(
            check: "signing keys", outcome: .good, detail: "active: \(algorithms.joined(separator: ", "))")
    }

    /// Checks the response to `GET /1.0/issuers`.
    package func issuers(_ issuers: JSON) -> [Finding] {
        (issuers.arrayValue ?? []).map { issuer in
            if let fault = issuer["fault"]?.stringValue { return failingFetch(of: issuer, fault: fault) }
            return fetchedKeys(of: issuer)
        }
    }

    private func fetchedKeys(of issuer: JSON) -> Finding {
        let check = "issuer \(Self.text(issuer["name"]))"
        let keyCount = issuer["keys"]?.arrayValue?.count ?? 0
        let skippedKeys = issuer["skipped_keys"]?.arrayValue ?? []
        var detail = "\(keyCount) keys, last fetched \(Self.text(issuer["fetched_at"]))"
        for key in skippedKeys { detail += "; skipped \(Self.text(key["reason"]))" }

        // `other_use` marks a key that is not meant for signatures. Skipping such a key is normal.
        let hasSkippedSigningKey = skippedKeys.contains { $0["other_use"] != true }
        guard hasSkippedSigningKey else { return Finding(check: check, outcome: .good, detail: detail) }
        return Finding(
            check: check, outcome: .warning, detail: detail,
            advice: "tokens signed with a skipped key are rejected; replace or remove the key at the issuer",
            alarm: "an-issuers-keys")
    }

    private func failingFetch(of issuer: JSON, fault: String) -> Finding {
        let name = Self.text(issuer["name"])
        var duration = ""
        if let text = issuer["fault_since"]?.stringValue, let failingSince = RFC3339.seconds(text) {
            duration = "for \(Self.durationText(milliseconds: max(0, now - failingSince) * 1_000))"
        }
        return Finding(
            check: "issuer \(name)", outcome: .warning,
            detail: "fetching the issuer's keys has been failing \(duration): \(fault)",
            advice:
                "cached keys remain valid; fix the reported problem, or upload the keys with `credence issuer edit \(ShellWord.quoted(name)) --keys FILE`",
            alarm: "an-issuers-keys")
    }
}
