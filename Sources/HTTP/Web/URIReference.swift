/// A URL or a relative reference, split as in RFC 3986 §3. Nothing is validated or decoded.
///
/// The fragment is dropped, because it is never sent to a server.
struct URIReference {
    /// In lowercase.
    private var scheme: String?
    private var authority: Substring?
    private var path: String
    private var query: Substring?

    init(_ text: String) {
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars.prefix { $0 != "#" }
        if let mark = rest.firstIndex(of: "?") {
            query = Substring(rest[mark...].dropFirst())
            rest = rest[..<mark]
        }
        let firstSegment: Substring.UnicodeScalarView = rest.prefix { $0 != "/" }
        if let colon = firstSegment.firstIndex(of: ":"), colon != rest.startIndex {
            scheme = Substring(rest[..<colon]).lowercased()
            rest = rest[colon...].dropFirst()
        }
        if rest.starts(with: "//".unicodeScalars) {
            let name: Substring.UnicodeScalarView = rest.dropFirst(2).prefix { $0 != "/" }
            // An empty port means the default port (§3.2.3).
            authority = Substring(name.last == ":" ? name.dropLast() : name)
            rest = rest[name.endIndex...]
        }
        path = String(Substring(rest))
    }

    /// Applies RFC 3986 §5.2.2. The base must have a scheme, an authority and a path that starts with a slash.
    func resolved(against base: URIReference) -> URIReference {
        var target: URIReference = self
        target.scheme = scheme ?? base.scheme
        let isOnBaseServer: Bool = scheme == nil && authority == nil
        if isOnBaseServer {
            target.authority = base.authority
            if path.isEmpty {
                target.path = base.path
                target.query = query ?? base.query
                return target
            }
            if path.unicodeScalars.first != "/" { target.path = base.directory + path }
        }
        // Without an authority, the result is not a web URL. Its path must not turn into one, as `http:/.//host` would.
        if target.authority != nil { target.path = Self.removingDotSegments(target.path) }
        return target
    }

    var text: String {
        var text: String = ""
        if let scheme { text += "\(scheme):" }
        if let authority { text += "//\(authority)" }
        text += path
        if let query { text += "?\(query)" }
        return text
    }

    /// The path up to and including its last slash.
    private var directory: String {
        guard let slash = path.lastIndex(of: "/") else { return "/" }
        return String(path[...slash])
    }

    /// Has the result of RFC 3986 §5.2.4 for a path that is empty or starts with a slash.
    private static func removingDotSegments(_ path: String) -> String {
        let parts: [String.UnicodeScalarView.SubSequence] = path.unicodeScalars.split(
            separator: "/", omittingEmptySubsequences: false)
        let segments: [Substring] = parts.dropFirst().map { Substring($0) }
        var kept: [Substring] = []
        for segment in segments where segment != "." {
            if segment == ".." { _ = kept.popLast() } else { kept.append(segment) }
        }
        let namesDirectory: Bool = segments.last == "." || segments.last == ".."
        if namesDirectory { kept.append("") }
        return kept.map { "/" + $0 }.joined()
    }
}
