package import TrustStore

/// The projects that a credential may use when a service requires one.
package enum ProjectAccess: Sendable, Equatable {
    /// Only an unrestricted certificate, and the tokens that come from one, may use every project.
    case all
    case only([String])
}

extension ProjectAccess {
    package init(_ record: TrustedCertificateRecord) {
        self = record.isRestricted ? .only(record.projects) : .all
    }

    /// Empty both for `all` and for a credential without projects, so it must not decide about access.
    package var names: [String] {
        switch self {
        case .all: []
        case .only(let names): names
        }
    }

    /// Names with different bytes are distinct, even if Unicode considers them equivalent.
    package func includes(_ project: String) -> Bool {
        self == .all || names.contains { $0.utf8.elementsEqual(project.utf8) }
    }
}

extension TokenView {
    /// The projects come from the certificate that the token belongs to, or else from an issuer's rule.
    package func projectAccess(of token: VerifiedToken, at now: Int64) -> ProjectAccess {
        guard token.belongsToCertificate else { return .only(token.projects) }
        if let entry = state.certificateEntry(presented: token.subject) { return ProjectAccess(entry) }
        guard let admitted = try? token.authorityClient?.record(in: self, at: now) else { return .only(token.projects) }
        return ProjectAccess(admitted)
    }

    /// Whether the token only proves a restricted certificate, so that a service must require one of its projects. That
    /// is not so if the cluster has issued it for a service, which a role or an exchanging client has then named.
    package func isOnlyForProjects(_ token: VerifiedToken, at now: Int64) -> Bool {
        guard !token.certificates.isEmpty, state.supports(.namedAccess) else { return false }
        guard token.method != .certificate else { return projectAccess(of: token, at: now) != .all }
        guard (token.audiences ?? []).allSatisfy(isOwnAudience) else { return false }
        let isOfAuthorityClient: Bool = token.authorityClient != nil && token.belongsToCertificate
        return restrictedMaker(of: token) != nil || (isOfAuthorityClient && projectAccess(of: token, at: now) != .all)
    }
}

extension VerifiedToken {
    /// Whether the subject may name a certificate whose key signed the token, or whose holder obtained it.
    fileprivate var belongsToCertificate: Bool {
        if method == .certificate { return true }
        // A role chooses the subject of its tokens, and the type at+jwt copies that subject to `client_id`.
        return method == .cluster && client == subject && roles?.issuedThrough == nil
    }
}
