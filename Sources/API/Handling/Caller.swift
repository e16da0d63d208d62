import Tokens
import TrustStore

/// Who sent a request, as far as it was proven. The cases are indirect, so that a copy retains one reference.
indirect enum Caller: Sendable {
    /// No credential, or one that was refused: `refused` says why, for the log and, in part, for the caller.
    case untrusted(refused: RejectionReason?)
    /// Root or the daemon's own user, on the Unix socket.
    case operatingSystemUser(UInt32)
    case token(VerifiedToken)
    /// The holder of a trusted certificate of type client, by TLS or, where there is a token, by one that its key signed.
    case certificate(TrustedCertificateRecord, token: VerifiedToken?)
    /// A program that knows the secret of a client, on a route of OAuth.
    case client(OAuthClientRecord)
    /// The holder of one of type metrics, on a route for that.
    case metrics(TrustedCertificateRecord)
    /// One of the others, after `RoleAccess` has chosen the role for its request.
    case roleHolder(Caller, actingAs: RoleRecord)

    var isTrusted: Bool {
        if case .untrusted = self { false } else { true }
    }

    /// Stable for one caller over requests and members.
    var id: String {
        switch self {
        case .untrusted: "anonymous"
        case .operatingSystemUser(let userID): "uid:\(userID)"
        case .token(let token): token.subject
        case .roleHolder(let holder, _): holder.id
        case .client(let record): record.subject
        case .certificate(let record, _), .metrics(let record): record.fingerprint
        }
    }

    /// How it was proven, in the words of the log.
    var method: String {
        switch self {
        case .untrusted: "none"
        case .operatingSystemUser: "unix"
        case .token: "token"
        case .roleHolder(let holder, _): holder.method
        case .client: "client"
        case .certificate, .metrics: "certificate"
        }
    }

    /// The trace of anything that this caller issues.
    func trace(in view: TokenView, at now: Int64) -> IssuanceTrace {
        switch self {
        case .untrusted: IssuanceTrace()
        case .roleHolder(let holder, _): holder.trace(in: view, at: now)
        case .token(let token): view.trace(ofCaller: token, at: now)
        case .operatingSystemUser, .client, .certificate, .metrics: view.trace(ofCaller: id, at: now)
        }
    }

    /// True for a token that the setting `api_audience=required` keeps out of the API. A token that a client signed
    /// with its certificate's key was made for the API, and needs no audience.
    var lacksAudience: Bool {
        if case .token(let token) = self { token.lacksAudience } else { false }
    }

    /// Administers nothing, and may look at what concerns it.
    var isRestricted: Bool {
        if case .certificate(let record, _) = self { record.isRestricted } else { false }
    }

    func holds(_ scope: StandardScope) -> Bool {
        switch self {
        case .untrusted, .metrics, .roleHolder: false
        case .operatingSystemUser: true
        // The cluster is no project: scopes that were given for some are none here.
        case .token(let token), .certificate(_, let token?): token.projects.isEmpty && token.scopes.permits(scope.rawValue)
        case .client(let record): ScopeSet(record.scopes).permits(scope.rawValue)
        case .certificate(let record, nil): record.access == .administrator
        }
    }
}
