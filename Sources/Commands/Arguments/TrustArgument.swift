import Bodies
import HTTP
import Intake
import JOSE

/// Resolves a trusted certificate from its name or fingerprint.
enum TrustArgument {
    /// Returns a fingerprint or a fingerprint prefix. On a terminal, a short prefix needs confirmation.
    static func fingerprint(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        if let whole = FingerprintText.whole(text) { return whole }
        let listed = try await candidates(named: text, remote)
        // Entries of the type `server` are the certificates of members.
        let fingerprints = listed.filter { $0.type != "server" && $0.name == text }.map(\.fingerprint)
        guard fingerprints.count <= 1 else {
            throw .refused(
                "\(fingerprints.count) certificates have this name; pass one of these fingerprints: \(abbreviated(fingerprints))"
            )
        }
        if let fingerprint = fingerprints.first {
            try await requireUnambiguous(name: text, of: fingerprint, remote)
            return fingerprint
        }
        guard let digits = beginning(text) else {
            throw .notFound(
                FingerprintText.hint(for: text)
                    ?? "no trusted certificate is named \"\(Table.printable(text))\"; see `credence trust list`"
            )
        }
        if digits.count < certainDigitsMin { try await confirmShortPrefix(digits, remote) }
        return digits
    }

    /// Lists fingerprints in a message, with as many digits as tables show.
    static func abbreviated(_ fingerprints: [String]) -> String {
        fingerprints.map { String($0.prefix(12)) }.joined(separator: ", ")
    }

    /// Reports which certificate has this prefix. On a terminal, it also prompts for confirmation.
    private static func confirmShortPrefix(_ digits: String, _ remote: Remote) async throws(CommandFailure) {
        let name = Table.printable(try await entry(beginningWith: digits, remote).name)
        let notice = "no certificate is named \"\(digits)\", but the fingerprint of \"\(name)\" starts with it"
        if Terminal.isInteractive {
            try await remote.ask("\(notice). Use that certificate?")
        } else {
            Terminal.error(notice)
        }
    }

    /// A list that includes all certificates with this name.
    static func candidates(named name: String, _ remote: Remote) async throws(CommandFailure) -> [Body<
        CertificateFields
    >] {
        // In a filter, " and " would start another clause, so such a name is not filtered on the server.
        let clause = "name eq \(name)"
        let filter = clause.contains(" and ") ? "" : "&filter=\(PercentEncoding.encode(clause))"
        return try await remote.list("/1.0/certificates?recursion=1\(filter)", by: \.fingerprint)
    }

    private static func entry(beginningWith digits: String, _ remote: Remote) async throws(CommandFailure) -> Body<
        CertificateFields
    > {
        try await remote.get("/1.0/certificates/\(digits)", as: CertificateFields.self)
    }

    /// Returns the full fingerprint, also for the prefix that lists show.
    static func whole(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        let digits = try await fingerprint(text, remote)
        if let whole = FingerprintText.whole(digits) { return whole }
        guard digits.count >= certainDigitsMin else {
            throw .refused("pass at least \(certainDigitsMin) digits of the fingerprint; see `credence trust list`")
        }
        return try await entry(beginningWith: digits, remote).fingerprint
    }

    /// The fewest digits that are accepted as a fingerprint prefix without a notice. A shorter argument may be the name
    /// of a removed certificate (`db`, `ada`) that happens to be a prefix of another certificate's fingerprint.
    private static let certainDigitsMin = 6

    /// Returns the digits if `text` can be a fingerprint prefix. `db-1` cannot.
    static func beginning(_ text: String) -> String? {
        guard let digits = FingerprintText.digits(text) else { return nil }
        let looksLikeName = digits.count < certainDigitsMin && text.contains("-")
        return looksLikeName ? nil : digits
    }

    /// A client chooses its own common name, and could choose one that is a prefix of another certificate's
    /// fingerprint.
    private static func requireUnambiguous(name: String, of fingerprint: String, _ remote: Remote)
        async throws(CommandFailure)
    {
        guard let digits = beginning(name), digits.count >= certainDigitsMin, !fingerprint.hasPrefix(digits),
            let other = try? await entry(beginningWith: digits, remote).fingerprint
        else { return }
        throw .refused(
            "ambiguous argument: it is the name of certificate \(fingerprint) and a fingerprint prefix of certificate \(other); pass one of these fingerprints"
        )
    }
}
