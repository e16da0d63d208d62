/// The parts of a URL of the form `SCHEME://HOST[:PORT][/PATH][?QUERY]`.
///
/// This type only splits the text. Each caller decides which schemes and hosts it accepts. The replicated state validates CRL
/// URLs with it, so a change to what it returns needs a new feature level.
package struct URLParts: Sendable {
    package let scheme: Substring
    /// The host and the port as they were written.
    package let authority: Substring
    /// The path and the query as they appear in a request line. The target always starts with a slash.
    package let target: String

    /// Returns nil if the text does not contain `://`.
    package init?(_ text: String) {
        guard let separator = text.firstRange(of: "://") else { return nil }
        let rest = text[separator.upperBound...]
        let end = rest.firstIndex { $0 == "/" || $0 == "?" } ?? rest.endIndex
        scheme = text[..<separator.lowerBound]
        authority = rest[..<end]
        target = rest[end...].hasPrefix("/") ? String(rest[end...]) : "/" + rest[end...]
    }

    package var hasPort: Bool { authority.hasPrefix("[") ? !authority.hasSuffix("]") : authority.contains(":") }

    /// The host, without the brackets of an IPv6 address. Validate `authority` before you use it.
    package var host: String {
        let host = authority[..<(portSeparator ?? authority.endIndex)]
        return String(host.hasPrefix("[") ? host.dropFirst().dropLast() : host)
    }

    /// Returns nil if the URL has a port that is not a number from 1 to 65535.
    package func port(default usual: UInt16) -> UInt16? {
        guard hasPort else { return usual }
        guard let portSeparator, let port = UInt16(authority[portSeparator...].dropFirst()), port > 0 else {
            return nil
        }
        return port
    }

    /// Whether the path and the query contain only the characters of RFC 3986 §3.3 and §3.4. A fragment is not valid.
    package var hasValidTarget: Bool {
        target.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"):
                true
            default: "-._~!$&'()*+,;=:@/%?".utf8.contains(byte)
            }
        }
    }

    private var portSeparator: Substring.Index? { hasPort ? authority.lastIndex(of: ":") : nil }
}
