internal import EventLoop
internal import FoundationEssentials
internal import Notation

/// The URL of an external server: `https://HOST[:PORT][/PATH][?QUERY]`. `http://` is allowed only for loopback
/// addresses, and for signed content.
package struct WebURL: Sendable, Hashable, CustomStringConvertible {
    package static let bytesMax = 2_048

    /// True for HTTPS.
    package let isSecure: Bool
    /// Without brackets, and in lower case.
    package let host: String
    package let port: UInt16
    /// The request target, which consists of the path and the query.
    package let target: String

    /// Rejects a fragment. Also rejects user information, because a password does not belong in a URL.
    package init(_ text: String) throws(WebURLFlaw) {
        try self.init(ofSignedContent: text)
        guard isSecure || Self.isLoopback(host) else { throw .clearText }
    }

    /// Allows plain HTTP for any host. The caller must verify a signature of the response.
    package init(ofSignedContent text: String) throws(WebURLFlaw) {
        guard text.utf8.count <= Self.bytesMax else { throw .tooLong }
        guard let parts = URLParts(text) else { throw .noScheme }
        switch parts.scheme.lowercased() {
        case "https": isSecure = true
        case "http": isSecure = false
        default: throw .noScheme
        }
        // `URLParts` leaves a fragment that directly follows the host in the authority. It is reported as a bad path.
        let authority = Array(parts.authority.utf8.prefix { $0 != UInt8(ascii: "#") })
        guard authority.isHost(0..<authority.count) else { throw .noHost }
        guard authority.count == parts.authority.utf8.count, parts.hasValidTarget else { throw .badPath }
        guard let port = parts.port(default: Self.defaultPort(isSecure: isSecure)) else { throw .noHost }
        host = parts.host.lowercased()
        self.port = port
        target = parts.target
    }

    /// The target of a redirect. Throws unless it has the same scheme, host and port as this URL.
    func sameOriginRedirect(to location: String) throws(WebClientError) -> WebURL {
        let url: WebURL
        do throws(WebURLFlaw) {
            url = try WebURL(absolute(location))
        } catch {
            throw .redirectRejected(rule: error.description)
        }
        let hasSameOrigin: Bool = url.isSecure == isSecure && url.host == host && url.port == port
        guard hasSameOrigin else { throw .redirectNotFollowed }
        return url
    }

    /// Resolves a reference relative to this URL (RFC 3986 §5.2). The result has no fragment, and is not validated.
    package func absolute(_ reference: String) -> String {
        // Foundation rejects an empty reference. To encode one invalid character, it would encode all escapes again.
        let text: String = reference.isEmpty ? "#" : reference.replacing(" ", with: "%20")
        guard
            let url = URLComponents(string: text, encodingInvalidCharacters: false)?.url(
                relativeTo: URL(string: description)),
            url.host() != nil,
            var parts = URLComponents(url: url.absoluteURL.standardized, resolvingAgainstBaseURL: false)
        else {
            // With its origin, an invalid path gets the error for a path.
            let isPath: Bool = reference.hasPrefix("/") && !reference.hasPrefix("//")
            return isPath ? description.dropLast(target.count) + reference : reference
        }
        parts.scheme = parts.scheme?.lowercased()
        // An empty port means the default port (§3.2.3).
        if parts.port == nil { parts.port = nil }
        parts.fragment = nil
        return parts.string ?? reference
    }

    private var scheme: String { isSecure ? "https" : "http" }

    private static func defaultPort(isSecure: Bool) -> UInt16 { isSecure ? 443 : 80 }

    static func isLoopback(_ host: String) -> Bool {
        // The port is a placeholder that does not affect the result.
        host == "localhost" || SocketAddress(HostPort(host: host, port: 1))?.isLoopback == true
    }

    package var description: String {
        let name = host.utf8.contains(ASCII.colon) ? "[\(host)]" : host
        let authority = port == Self.defaultPort(isSecure: isSecure) ? name : "\(name):\(port)"
        return "\(scheme)://\(authority)\(target)"
    }
}

/// Why a string is not a usable URL.
package enum WebURLFlaw: Error, Equatable, Sendable, CustomStringConvertible {
    case tooLong
    case noScheme
    case noHost
    case badPath
    /// The URL uses `http` for another machine, so anyone on the network path could forge the response.
    case clearText

    /// Worded to follow the name of a field.
    package var description: String {
        switch self {
        case .tooLong: "must be at most \(WebURL.bytesMax) bytes long"
        case .noScheme: "must start with https://"
        case .noHost: "must have a valid host, and optionally a port, after https://"
        case .badPath: "must have a percent-encoded ASCII path and query, and no fragment"
        case .clearText:
            "must start with https://; http:// is allowed only for loopback addresses (127.0.0.1, [::1], localhost)"
        }
    }
}
