extension CredenceClient {
    /// How a client authenticates to the management API. Credentials are never sent with a verification.
    public struct Credentials: Sendable {
        enum Kind: Sendable {
            case connection
            case token(Secret)
            case client(id: String, secret: Secret, scopes: [String], audiences: [String])
        }

        let kind: Kind

        /// Sends no token. The member identifies the caller by its TLS client certificate, or by its user ID on a
        /// Unix socket.
        public static let connection = Credentials(kind: .connection)

        /// Sends a fixed bearer token.
        public static func bearerToken(_ token: String) -> Credentials {
            Credentials(kind: .token(Secret(token)))
        }

        /// Gets tokens as an OAuth client, and renews them before they expire.
        ///
        /// - Parameters:
        ///   - id: The ID that `credence client create` printed.
        ///   - secret: The client's secret.
        ///   - scopes: The scopes to request. The default is all of the client's scopes.
        ///   - audiences: The audiences to request. The default is the client's first audience. If that is not the
        ///     cluster, pass `["@cluster"]`.
        public static func client(
            id: String, secret: String, scopes: [String] = [], audiences: [String] = []
        ) -> Credentials {
            Credentials(kind: .client(id: id, secret: Secret(secret), scopes: scopes, audiences: audiences))
        }
    }
}
