import Bodies
import HTTP
import Intake
import JOSE

/// Resolves a trusted CA from its name or fingerprint.
enum AuthorityArgument {
    /// The API path of the CA.
    static func target(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        "/1.0/authorities/\(PercentEncoding.encode(try await fingerprint(text, remote)))"
    }

    /// The API path of the CA's CRL. The certificates of a renewed CA share it, so they may have the same name.
    static func listTarget(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        "/1.0/authorities/\(PercentEncoding.encode(try await fingerprint(text, remote, mergesSiblings: true)))/crl"
    }

    private static func fingerprint(_ text: String, _ remote: Remote, mergesSiblings: Bool = false)
        async throws(CommandFailure) -> String
    {
        if let whole = FingerprintText.whole(text) { return whole }
        var authorities = try await remote.getAll("/1.0/authorities?recursion=1", of: AuthorityFields.self)
        if mergesSiblings, let siblings: [String] = authorities.first(where: { $0.name == text })?.siblings {
            authorities.removeAll { siblings.contains($0.fingerprint) }
        }
        return try chosen(
            text, among: authorities.map { ($0.name, $0.fingerprint) })
    }

    /// Rejects an ambiguous argument, such as the name of one CA that is also a fingerprint prefix of another.
    static func chosen(_ text: String, among authorities: [(name: String, fingerprint: String)]) throws(CommandFailure)
        -> String
    {
        let digits = TrustArgument.beginning(text)
        let matching = authorities.filter { authority in
            if authority.name == text { return true }
            guard let digits else { return false }
            return authority.fingerprint.hasPrefix(digits)
        }
        guard matching.count <= 1 else {
            let prefixes = TrustArgument.abbreviated(matching.map(\.fingerprint))
            throw .refused("this matches \(matching.count) trusted CAs; pass a longer fingerprint prefix: \(prefixes)")
        }
        if let authority = matching.first { return authority.fingerprint }
        throw .notFound(
            FingerprintText.hint(for: text)
                ?? "no trusted CA matches \"\(Table.printable(text))\"; see `credence authority list`")
    }
}
