/// The credential that an operation requires. The OpenAPI document has it as `x-credence-scope`, and in more detail as
/// `x-credence-needs` if something other than a scope can authorize the operation.
enum Access: Sendable, Equatable {
    /// Any caller, including one without a credential.
    case open
    /// This scope or a higher one.
    case scope(StandardScope)
    /// The scope, or a restricted certificate, which has no scopes.
    case scopeOrRestricted(StandardScope)
    /// The scope, or a certificate of type metrics, which other operations do not accept.
    case scopeOrMetrics(StandardScope)
    /// The scope, or any local user on the Unix socket.
    case scopeOrUnixSocket(StandardScope)
    /// The scope, or a proof that authorizes only this operation. The handler checks for the proof, and requires the
    /// scope if there is none.
    case scopeOrProof(StandardScope, Proof)
    /// Only the proof, regardless of the caller's scopes.
    case proof(Proof)

    static let read = Access.scope(.read)
    static let admin = Access.scope(.admin)

    enum Proof: String, Sendable {
        /// Enrollment tokens and join tokens are single-use secrets.
        case addToken = "add-token"
        case joinToken = "join-token"
        /// An HMAC of the connection's channel binding with the secret of `--cluster-secret-file`.
        case clusterSecret = "cluster-secret"
        /// A signature of the connection's channel binding with the key of a current or previous member.
        case memberKey = "member-key"
        /// The caller authenticates with the token that the operation targets, or is the client that it was issued to.
        case thatToken = "that-token"
        /// A client secret, or a trusted certificate. The certificate is presented on the connection or proven by an
        /// assertion signed with its key.
        case client = "client-certificate or client-secret"
        /// A renewable certificate on the TLS connection.
        case renewableCertificate = "renewable-certificate"
        /// The cookie that holds a console session.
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

    /// The value of `x-credence-scope`. It is "none" if a proof can authorize the operation.
    var documentedScope: String {
        switch self {
        case .scopeOrProof, .proof: "none"
        default: documented
        }
    }

    /// The value of `x-credence-needs`.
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

/// The scopes that routes can require. Each includes the ones before it.
enum StandardScope: String, Sendable {
    case read, write, sign, admin
}
