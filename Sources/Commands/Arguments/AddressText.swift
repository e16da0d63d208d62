package import EventLoop

/// The address of a member in the forms that users write: `HOST`, `HOST:PORT`, a bare IPv6 address, or an `https://` URL.
package enum AddressText {
    package static let defaultPort: UInt16 = 8443
    private static let httpsPort: UInt16 = 443
    private static let unprivilegedPortMin: UInt16 = 1_024
    /// RFC 1035 §2.3.4.
    private static let labelBytesMax = 63

    /// A URL without a port means 443, as it does for curl. Any other address without a port has `defaultPort`.
    package static func parse(_ text: String, defaultPort: UInt16 = defaultPort) -> HostPort? {
        let words = text.split(whereSeparator: \.isWhitespace)
        guard words.count == 1, var rest = words.first else { return nil }
        let isURL = rest.lowercased().hasPrefix("https://")
        if isURL { rest = rest.dropFirst("https://".count) }
        let authority = String(rest.prefix { $0 != "/" })
        guard isOwnPath(rest.dropFirst(authority.count)) else { return nil }
        if let target = try? HostPort(parsing: authority) { return target }
        let port = isURL ? httpsPort : defaultPort
        if IPv6Host(authority) != nil { return mayEndInPort(authority) ? nil : HostPort(host: authority, port: port) }
        guard mayBeHostName(authority) else { return nil }
        return try? HostPort(parsing: "\(authority):\(port)")
    }

    /// `HOST:PORT`. Text that is not an address is returned unchanged, so that the code that uses it reports the error.
    package static func normalized(_ text: String, defaultPort: UInt16 = defaultPort) -> String {
        parse(text, defaultPort: defaultPort)?.description ?? text
    }

    /// For `--listen`, where `:PORT`, `*:PORT` and `PORT` mean all addresses.
    package static func listening(_ text: String) -> String {
        let port = text.trimmingPrefix("*").trimmingPrefix(":")
        return UInt16(port) != nil ? "[::]:\(port)" : normalized(text)
    }

    private static func mayBeHostName(_ text: String) -> Bool {
        // A token that was passed by mistake must not be sent to a name server. Tokens start with the base64 of `{"`.
        if text.hasPrefix("eyJ") || text.allSatisfy(\.isNumber) { return false }
        return text.split(separator: ".").allSatisfy { $0.utf8.count <= labelBytesMax }
    }

    /// `::1:8443` is a valid IPv6 address, but more likely means `[::1]:8443`. Only brackets can distinguish the two.
    private static func mayEndInPort(_ address: String) -> Bool {
        guard let colon: String.Index = address.lastIndex(of: ":"), let port = UInt16(address[colon...].dropFirst())
        else { return false }
        return (port == httpsPort || port >= unprivilegedPortMin) && IPv6Host(String(address[..<colon])) != nil
    }

    /// Whether the path is empty, or belongs to the console or the API, from which a URL may have been copied. Any
    /// other path would be a prefix, which is not supported.
    private static func isOwnPath(_ path: Substring) -> Bool {
        guard let firstSegment = path.split(separator: "/").first else { return true }
        return ["ui", "1.0"].contains(firstSegment)
    }
}
