internal import TrustStore

/// What the one who asks needs of a token beyond its being genuine.
package struct Expectation: Sendable, Equatable {
    package enum Audience: Sendable, Equatable {
        /// The caller only inspects the token, and reports its audience.
        case unasked
        /// A service has asked for any audience.
        case any
        /// A service has named no audience, so the token must not be for another service.
        case unnamed
        /// `aud` must be there and name this.
        case named(String)
        /// The token authenticates a caller of Credence itself.
        case api

        /// Whether a service lets the token in if it is accepted.
        var isOfService: Bool { self != .unasked && self != .api }
    }

    /// One scope or several separated by spaces, all of them needed; nil asks for none.
    package var scope: String?
    package var audience: Audience
    /// The project that the token must be able to use. Nil requires none.
    package var project: String?
    /// SHA-256 of the DER of the client certificate on the connection that brought the token, in lower
    /// hexadecimal as `Certificate.fingerprint` gives it; nil without one, or when the token did not
    /// come over that connection. A bound token (RFC 8705 §3) is good for nothing without it.
    package var clientCertificateThumbprint: String?
    /// False for who asks about somebody else's token, which may be bound to a certificate that only he has seen.
    package var isBindingAsked = true
    /// True to reject a token that is not bound to a certificate.
    package var isBindingRequired = false

    package init(scope: String? = nil, audience: String? = nil, project: String? = nil, clientCertificateThumbprint: String? = nil) {
        self.scope = scope
        self.project = project
        self.audience = audience.map { $0 == Audiences.any ? .any : .named($0) } ?? .unasked
        self.clientCertificateThumbprint = clientCertificateThumbprint
    }

    /// What a service requires. Unlike an inspection, it rejects a token for another service if it names no audience.
    package static func ofService(scope: String? = nil, audience: String? = nil, project: String? = nil) -> Expectation {
        var expectation = Expectation(scope: scope, audience: audience, project: project)
        if audience == nil { expectation.audience = .unnamed }
        return expectation
    }

    /// What the service's check must name in order to accept a token that it has rejected for this reason.
    package func omission(causing reason: RejectionReason) -> String? {
        if reason == .audienceMismatch, audience == .unnamed {
            return "the token is for a service, and the check names no audience; require the service's audience, or \(Audiences.any) for any"
        }
        guard reason == .projectMismatch, project == nil else { return nil }
        return "the token belongs to a restricted certificate, and the check names no project; require one of its projects"
    }
}
