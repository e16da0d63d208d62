internal import EventLoop

/// Selects the proxy for a request to an external server, from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.
///
/// Connections to members never use these settings.
package struct ProxySettings: Sendable {
    package static let direct = ProxySettings { _ in nil }
    package static let ofProcess = ProxySettings(environment: ProcessEnvironment.value)

    private let https: ForwardProxy?
    private let http: ForwardProxy?
    private let exclusions: [Exclusion]

    /// The lower-case name of a variable takes precedence, as in curl.
    package init(environment: (String) -> String?) {
        func proxy(_ name: String) -> ForwardProxy? {
            for variable in [name.lowercased(), name] {
                if let text = environment(variable) { return ForwardProxy(text, variable: variable) }
            }
            return nil
        }
        https = proxy("HTTPS_PROXY")
        http = proxy("HTTP_PROXY")
        let list = environment("no_proxy") ?? environment("NO_PROXY") ?? ""
        exclusions = list.lowercased().split { $0 == "," || $0.isWhitespace }.map(Exclusion.init)
    }

    /// Returns nil for a direct connection.
    package func proxy(host: String, port: UInt16, isSecure: Bool) -> ForwardProxy? {
        let host = host.lowercased()
        guard !exclusions.contains(where: { $0.matches(host: host, port: port) }) else { return nil }
        if isSecure { return https }
        // Plain HTTP to a provider is allowed only because it stays on this machine.
        if WebURL.isLoopback(host) { return nil }
        // Without `HTTP_PROXY`, plain HTTP also goes through the proxy in `HTTPS_PROXY`.
        return http ?? https
    }
}

/// One entry of `NO_PROXY`: `*`, a domain, an IP address or a CIDR range, optionally with a port.
private struct Exclusion: Sendable {
    private let name: String
    private let network: IPNetwork?
    private var port: UInt16?

    init(_ entry: Substring) {
        var text = entry
        // The last group of an IPv6 address can look like a port.
        let isBareNetwork: Bool = IPNetwork(String(entry)) != nil
        if !isBareNetwork, let colon = entry.lastIndex(of: ":"),
            let number = UInt16(entry[entry.index(after: colon)...])
        {
            port = number
            text = entry[..<colon]
        }
        if text.hasPrefix("["), text.hasSuffix("]") { text = text.dropFirst().dropLast() }
        network = IPNetwork(String(text))
        if text.hasPrefix("*.") { text = text.dropFirst() }
        name = Self.withoutOuterDots(text)
    }

    func matches(host: String, port: UInt16) -> Bool {
        if let excludedPort = self.port, excludedPort != port { return false }
        if name == "*" { return true }
        if let address = SocketAddress(ipLiteral: host[...]) { return network?.contains(address) ?? false }
        let host = Self.withoutOuterDots(host[...])
        return !name.isEmpty && (host == name || host.hasSuffix("." + name))
    }

    private static func withoutOuterDots(_ text: Substring) -> String {
        let rest = text.drop { $0 == "." }
        return String(rest.hasSuffix(".") ? rest.dropLast() : rest)
    }
}
