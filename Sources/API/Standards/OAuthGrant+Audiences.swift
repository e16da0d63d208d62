import Cluster
import Tokens
import TrustStore

/// Decides for which audiences the token endpoint issues a token. An empty list means the cluster itself.
extension OAuthGrant {
    private var view: TokenView { exchange.view.tokens }

    /// For the client credentials grant.
    func audiences(requested: [String], by client: OAuthClient) throws(OAuthError) -> [String] {
        guard let limit = client.limit(in: view.state) else { return requested }
        var audiences: [String] = RootURL.respelled(requested) { limit.allows([$0], in: view) }
        if audiences.isEmpty { audiences = limit.defaults(in: view.state) }
        try require(audiences, within: limit, of: "the client")
        return audiences
    }

    /// For a token exchange. Without a requested audience, the new token inherits the audiences of `token`. A client
    /// with a limit gets its default instead if it is the token's receiver, or if it may choose the audience and the
    /// inherited ones exceed the limit.
    func audiences(requested: [String], by client: OAuthClient, exchanging token: VerifiedToken) throws(OAuthError)
        -> [String]
    {
        // An empty list would stand for the cluster.
        guard token.audiences?.isEmpty != false || !view.trustedAudiences(of: token).isEmpty else {
            throw OAuthError(.invalidTarget, "the signer of subject_token is not trusted for its audience")
        }
        // A certificate that passes on another principal's token gains no audience, so its own limit does not apply.
        let limit: AudienceLimit? = client.certificate == nil ? client.limit(in: view.state) : nil
        // The token was issued for this client, according to its `exchange_from`.
        let isReceiver: Bool = view.trustedAudiences(of: token).contains {
            RolePattern.matches($0, anyOf: client.exchangeFrom)
        }
        guard isReceiver || client.mayRequest(requested, inExchangeFor: token, in: view) else {
            throw OAuthError(
                .invalidTarget,
                "subject_token does not have this audience; to change it, a client needs the token's audience in exchange_from, or the admin scope"
            )
        }
        var audiences: [String] = requested
        if audiences.isEmpty {
            audiences = inheritedAudiences(from: token)
            if let limit {
                let exceedsLimit = client.choosesAudience && !limit.allows(audiences, in: view)
                if isReceiver || exceedsLimit { audiences = limit.defaults(in: view.state) }
            }
        }
        if let limit { try require(audiences, within: limit, of: "the client") }
        if view.comesFromNode(token), !audiences.allSatisfy(view.isOwnAudience) {
            throw OAuthError(.invalidTarget, "the signer of subject_token is not trusted for any service")
        }
        if let origin = view.limitingCertificate(of: token)?.limit {
            if origin.isOfRole { try require(audiences, within: origin, of: "the role behind subject_token") }
            // The certificate's owner may sign a JWT for any service, but cannot get a cluster token for it.
            if token.method == .certificate {
                try require(token.audiences ?? [], within: origin, of: "the exchange of a restricted certificate's JWT")
            }
        }
        return audiences
    }

    /// Whether the client may exchange `token` for a token with this audience.
    func allows(_ audience: String, to client: OAuthClient, exchanging token: VerifiedToken) -> Bool {
        guard let granted = try? audiences(requested: [audience], by: client, exchanging: token) else { return false }
        return (try? scopes(of: token, for: granted)) != nil
    }

    /// The audience of an external token stands for the cluster, so it is not passed on.
    private func inheritedAudiences(from token: VerifiedToken) -> [String] {
        guard token.foreign == nil else { return view.defaultAudiences(ofExternal: token) }
        return view.trustedAudiences(of: token)
    }

    /// The scopes of `token` that an exchange for these audiences can keep.
    func scopes(of token: VerifiedToken, for audiences: [String]) throws(OAuthError) -> ScopeSet {
        guard token.foreign != nil else { return token.scopes }
        guard let scopes = view.scopes(ofExternal: token, for: audiences) else {
            throw OAuthError(
                .invalidTarget,
                "no issuer rule that matches subject_token allows this audience; name an audience of such a rule. For the cluster, subject_token must itself have the cluster's issuer URL or the issuer's client ID as its audience"
            )
        }
        return scopes
    }

    private func require(_ audiences: [String], within limit: AudienceLimit, of owner: String) throws(OAuthError) {
        guard !limit.allows(audiences, in: view) else { return }
        let listed = String(decoding: limit.text.utf8.map(Self.descriptionByte), as: UTF8.self)
        throw OAuthError(.invalidTarget, "\(owner) allows only these audiences: \(listed)")
    }

    /// RFC 6749 §5.2 allows only printable ASCII without quotes and backslashes in a description.
    private static func descriptionByte(_ byte: UInt8) -> UInt8 {
        let isPrintable = (0x20..<0x7F).contains(byte)
        let isAllowed = isPrintable && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
        return isAllowed ? byte : UInt8(ascii: "?")
    }
}

extension AudienceLimit {
    fileprivate func defaults(in state: TrustState) -> [String] { defaultAudience(in: state).map { [$0] } ?? [] }
}
