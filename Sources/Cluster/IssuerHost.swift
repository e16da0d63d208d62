import EventLoop

/// The host at which applications reach the cluster, according to its issuer URL.
package enum IssuerHost {
    /// In lower case and without brackets. Nil if the issuer is not an `https://` URL.
    package static func of(_ issuer: String) -> String? {
        guard issuer.hasPrefix("https://") else { return nil }
        let authority = String(issuer.dropFirst("https://".count).prefix { $0 != "/" })
        // The parser requires a port, which a URL may omit.
        let address: HostPort? = (try? HostPort(parsing: authority)) ?? (try? HostPort(parsing: authority + ":443"))
        return address?.host.lowercased()
    }
}
