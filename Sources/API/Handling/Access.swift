/// What a caller must have to use an operation. Stands in the OpenAPI file as `x-credence-scope`, and in more words as
/// `x-credence-needs` where something else than a scope opens it.
enum Access: Sendable, Equatable {
    /// Anybody, also without a credential.
    case open
    /// One of the ordered scopes or any above it.
    case scope(StandardScope)
    /// The scope, or being the holder of a restricted certificate, who has none.
    case scopeOrRestricted(StandardScope)
    /// The scope, or holding a certificate of type metrics, which is nobody's elsewhere.
    case scopeOrMetrics(StandardScope)
    /// The scope, or being any local user on the Unix socket.
    case scopeOrUnixSocket(StandardScope)
    /// Something that opens this operation and no other. The operation looks for it, and asks for the scope where there is none.
    case scopeOrProof(StandardScope, Proof)
    /// Nothing else, whoever asks.
    case proof(Proof)

    enum Proof: String, Sendable {
        /// Secrets, each used up by what it opens.
        case addToken = "add-token"
        case joinToken = "join-token"
        /// An HMAC of the connection's channel binding with the secret of `--cluster-secret-file`.
        case clusterSecret = "cluster-secret"
        /// The token that the operation is about, as the request's own credential, or being the client that got it.
        case thatToken = "that-token"
        /// A trusted certificate, on the connection or by an assertion that its key signed; or the secret of a client.
        case client = "client-certificate or client-secret"
        /// A renewable certificate on the TLS connection.
        case renewableCertificate = "renewable-certificate"
        /// By which a browser goes on being signed in to the console.
        case consoleCookie = "console-cookie"
    }

    var isForMetrics: Bool {
        if case .scopeOrMetrics = self { true } else { false }
    }

    var scope: StandardScope? {
        switch self {
        case .open, .proof: nil
        case .scope(let scope), .scopeOrRestricted(let scope), .scopeOrMetrics(let scope),
            .scopeOrUnixSocket(let scope), .scopeOrProof(let scope, _):
            scope
        }
    }

    /// The scope without which nobody is let in.
    var documentedScope: String {
        switch self {
        case .scopeOrProof, .proof: "none"
        default: documented
        }
    }

    var documented: String {
        switch self {
        case .open: "none"
        case .scope(let scope): scope.rawValue
        case .scopeOrRestricted(let scope): "\(scope.rawValue) or restricted"
        case .scopeOrMetrics(let scope): "\(scope.rawValue) or metrics"
        case .scopeOrUnixSocket(let scope): "\(scope.rawValue) or unix-socket"
        case .scopeOrProof(let scope, let proof): "\(scope.rawValue) or \(proof.rawValue)"
        case .proof(let proof): proof.rawValue
        }
    }
}

/// The scopes that routes name. Each includes those before it.
enum StandardScope: String, Sendable {
    case read, write, sign, admin
}
