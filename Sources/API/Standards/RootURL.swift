/// `https://host` and `https://host/` are the same URL (RFC 3986 §6.2.3), and OAuth libraries add or drop the slash.
/// Services compare audiences exactly, so a token gets the spelling that the administrator has allowed.
enum RootURL {
    private static let schemes: [String] = ["https://", "http://"]
    private static let slash = UInt8(ascii: "/")

    /// Replaces each root URL that is allowed only in its other spelling.
    static func respelled(_ audiences: [String], where isAllowed: (String) -> Bool) -> [String] {
        var result: [String] = []
        for audience in audiences {
            guard let other: String = otherSpelling(of: audience), !isAllowed(audience), isAllowed(other) else {
                result.append(audience)
                continue
            }
            if !audiences.contains(other) { result.append(other) }
        }
        return result
    }

    /// Nil unless `url` is an HTTP URL without a path, a query or a fragment.
    private static func otherSpelling(of url: String) -> String? {
        guard let scheme: String = schemes.first(where: { url.utf8.starts(with: $0.utf8) }) else { return nil }
        let hasSlash: Bool = url.utf8.last == slash
        let authority: Substring.UTF8View = url.utf8.dropFirst(scheme.utf8.count).dropLast(hasSlash ? 1 : 0)
        guard !authority.isEmpty, !authority.contains(where: "/?#".utf8.contains) else { return nil }
        return hasSlash ? String(decoding: url.utf8.dropLast(), as: UTF8.self) : url + "/"
    }
}
