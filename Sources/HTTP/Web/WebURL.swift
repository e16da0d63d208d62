internal import EventLoop
internal import Notation

/// The URL of an external server: `https://HOST[:PORT][/PATH][?QUERY]`. `http://` is allowed only for loopback
/// addresses.
package struct WebURL: Sendable, Hashable, CustomStringConvertible {
    package static let bytesMax = 2_048

    /// True for HTTPS. If false, the host is a loopback address.
    package let isSecure: Bool
    /// Without brackets, and in lower case.
    package let host: String
    package let port: UInt16
    /// The request target, which consists of the path and the query.
    package let target: String

    /// Rejects a fragment. Also rejects user information, because a password does not belong in a URL.
    package init(_ text: String) throws(WebURLFlaw) {
        guard text.utf8.count <= Self.bytesMax else { throw .tooLong }
        guard let parts = URLParts(text) else { throw .noScheme }
        switch parts.scheme.lowercased() {
        case "https": isSecure = true
        case "http": isSecure = false
        default: throw .noScheme
        }
        let authority = Array(parts.authority.utf8.prefix { $0 != UInt8(ascii: "#") })
        guard authority.isHost(0..<authority.count) else { throw .noHost }
        guard authority.count == parts.authority.utf8.count, parts.hasValidTarget else { throw .badPath }
        guard let port = parts.port(default: isSecure ? 443 : 80) else { throw .noHost }
        host = parts.host.lowercased()
        self.port = port
        target = parts.target
        guard isSecure || Self.isLoopback(host) else { throw .clearText }
    }

    /// The target of a redirect. Returns nil unless it has the same scheme, host and port as this URL.
    func sameOriginRedirect(to location: String) -> WebURL? {
        let origin = description.dropLast(target.count)
        let text: String
        if location.hasPrefix("//") {
            text = (isSecure ? "https:" : "http:") + location
        } else if location.hasPrefix("/") {
            text = origin + location
        } else if location.prefix(while: { $0 != "/" && $0 != "?" }).contains(":") {
            text = location
        } else {
            let path = target.prefix { $0 != "?" }
            let base = location.hasPrefix("?") ? path : path[...(path.lastIndex(of: "/") ?? path.startIndex)]
            text = "\(origin)\(base)\(location)"
        }
        guard let url = try? WebURL(text), (url.isSecure, url.host, url.port) == (isSecure, host, port) else {
            return nil
        }
        return url
    }

    static func isLoopback(_ host: String) -> Bool {
        host == "localhost" || SocketAddress(HostPort(host: host, port: 1))?.isLoopback == true
    }

    package var description: String {
        let name = host.utf8.contains(ASCII.colon) ? "[\(host)]" : host
        let place = port == (isSecure ? 443 : 80) ? name : "\(name):\(port)"
        return "\(isSecure ? "https" : "http")://\(place)\(target)"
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
