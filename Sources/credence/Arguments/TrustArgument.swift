import HTTP
import Intake
import JOSE

/// A trusted certificate, by its name or its fingerprint.
enum TrustArgument {
    /// A fingerprint, or the beginning of one.
    static func fingerprint(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        if let whole = FingerprintText.whole(text) { return whole }
        let listed = try await candidates(named: text, remote)
        let fingerprints = listed.filter { $0["type"] != "server" && $0["name"]?.stringValue == text }
            .compactMap { $0["fingerprint"]?.stringValue }
        guard fingerprints.count <= 1 else {
            throw .refused(
                "\(fingerprints.count) certificates have this name; pass one of these fingerprints: \(fingerprints.map { String($0.prefix(12)) }.joined(separator: ", "))"
            )
        }
        if let fingerprint = fingerprints.first {
            try await checkIsNoOthers(text, than: fingerprint, remote)
            return fingerprint
        }
        guard let digits = beginning(text) else {
            throw .refused(
                FingerprintText.hint(for: text)
                    ?? "no trusted certificate is named \"\(Table.printable(text))\"; see `credence trust list`"
            )
        }
        if digits.count < certainDigitsMin {
            let name = Table.cell(try await remote.get("/1.0/certificates/\(digits)")["name"])
            let notice = "no certificate is named \"\(digits)\", but the fingerprint of \"\(name)\" starts with it"
            if Terminal.isInteractive {
                try Terminal.confirm("\(notice). Use that certificate?")
            } else {
                Terminal.error(notice)
            }
        }
        return digits
    }

    /// A list that includes all certificates with this name.
    static func candidates(named name: String, _ remote: Remote) async throws(CommandFailure) -> [JSON] {
        // In a filter that word would begin another clause.
        let clause = "name eq \(name)"
        let filter = clause.contains(" and ") ? "" : "&filter=\(PercentEncoding.encode(clause))"
        return try await remote.list("/1.0/certificates?recursion=1\(filter)", id: "fingerprint").arrayValue ?? []
    }

    /// All of the fingerprint, also from the beginning that lists show.
    static func whole(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        let digits = try await fingerprint(text, remote)
        if let whole = FingerprintText.whole(digits) { return whole }
        guard digits.count >= certainDigitsMin else {
            throw .refused("pass at least \(certainDigitsMin) digits of the fingerprint; see `credence trust list`")
        }
        return try await remote.get("/1.0/certificates/\(digits)")["fingerprint"]?.stringValue ?? digits
    }

    /// Fewer may be a name that is gone (`db`, `ada`), and begin another one's fingerprint by chance.
    private static let certainDigitsMin = 6

    /// The digits of what may begin a fingerprint: `db-1` does not.
    static func beginning(_ text: String) -> String? {
        FingerprintText.digits(text).flatMap { $0.count < certainDigitsMin && text.contains("-") ? nil : $0 }
    }

    /// A holder chooses his common name, also one that lists show as another one's fingerprint.
    private static func checkIsNoOthers(_ name: String, than fingerprint: String, _ remote: Remote)
        async throws(CommandFailure)
    {
        guard let digits = beginning(name), digits.count >= certainDigitsMin, !fingerprint.hasPrefix(digits),
            let other = try? await remote.get("/1.0/certificates/\(digits)")["fingerprint"]?.stringValue
        else { return }
        throw .refused(
            "ambiguous argument: it is the name of certificate \(fingerprint) and a fingerprint prefix of certificate \(other); pass one of these fingerprints"
        )
    }
}
