import EventLoop

/// The host at which applications reach the cluster, according to its issuer URL.
package enum IssuerHost {
    /// In lower case and without brackets. Nil if the issuer is not an `https://` URL.
    package static func of(_ issuer: String) -> String? { hostPort(of: issuer)?.host.lowercased() }

    /// `HOST:PORT`, or nil if the issuer is not an `https://` URL.
    static func address(of issuer: String) -> String? { hostPort(of: issuer)?.description }

    private static func hostPort(of issuer: String) -> HostPort? {
        guard issuer.hasPrefix("https://") else { return nil }
        let authority = String(issuer.dropFirst("https://".count).prefix { $0 != "/" })
        // The parser requires a port, which a URL may omit.
        return (try? HostPort(parsing: authority)) ?? (try? HostPort(parsing: authority + ":443"))
    }
}
