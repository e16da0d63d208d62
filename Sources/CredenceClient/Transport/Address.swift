#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

extension CredenceClient {
    /// The address of a member or a verifier.
    ///
    /// - `https://HOST:PORT` is a member.
    /// - `http://127.0.0.1:PORT` is a loopback listener. It is used only for verification.
    /// - `unix:PATH` is the Unix socket of a member or a verifier.
    public struct Address: Hashable, Sendable, CustomStringConvertible {
        /// `https` or `http`. It is `http` for a Unix socket.
        public let scheme: String
        /// The host and the optional port. It is `localhost` for a Unix socket.
        public let authority: String
        /// The path of the Unix socket, or nil for a TCP address.
        public let socketPath: String?

        /// The address in the format that the client accepts.
        public var description: String { socketPath.map { "unix:\($0)" } ?? "\(scheme)://\(authority)" }

        /// True for a Unix socket or a loopback listener, the only addresses that may use plain HTTP.
        var isLocal: Bool { scheme == "http" }
        var servesOnlyVerification: Bool { isLocal && socketPath == nil }

        /// An error names the position and not the text, because a URL can contain a password.
        init(_ text: String, position: Int) throws {
            if text.hasPrefix("unix:"), text.count > "unix:".count {
                scheme = "http"
                authority = "localhost"
                socketPath = String(text.dropFirst("unix:".count))
                return
            }
            guard let url = URLComponents(string: text), let scheme = url.scheme?.lowercased(),
                ["http", "https"].contains(scheme), let host = url.encodedHost, !host.isEmpty, Self.isBareOrigin(url)
            else {
                throw CredenceError(
                    .invalidConfiguration,
                    "member \(position) must be https://HOST:PORT, http://127.0.0.1:PORT or unix:PATH")
            }
            guard scheme == "https" || ["127.0.0.1", "[::1]", "localhost"].contains(host) else {
                throw CredenceError(
                    .invalidConfiguration,
                    "member \(position) must use https; plain HTTP is allowed only for 127.0.0.1, [::1] and localhost")
            }
            self.scheme = scheme
            authority = host + (url.port.map { ":\($0)" } ?? "")
            socketPath = nil
        }

        /// Whether the URL has nothing but a scheme, a host and optionally a valid port.
        private static func isBareOrigin(_ url: URLComponents) -> Bool {
            if let port = url.port, !(1...65_535).contains(port) { return false }
            let hasPath: Bool = url.path != "" && url.path != "/"
            let hasCredentials: Bool = url.user != nil || url.password != nil
            return !hasPath && !hasCredentials && url.query == nil && url.fragment == nil
        }
    }
}
