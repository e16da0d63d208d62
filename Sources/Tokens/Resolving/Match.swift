internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import TrustStore

/// One thing that a text identifies: a credential, an owner, a key or an issuer. `Resolver` finds matches, and
/// `AccessRevocation` revokes one.
package struct Match: Sendable {
    package enum Kind: String, Sendable, CaseIterable {
        /// All credentials with one name: a subject's tokens, and certificates, clients and enrollment tokens.
        case owner
        case token, certificate, client, key, issuer
        case addToken = "add_token"
        case joinToken = "join_token"
    }

    /// How the text identifies the match.
    package enum Way: String, Sendable, CaseIterable {
        /// The text is the token or the secret itself.
        case secret
        /// The ID, or the hash of an API key.
        case id
        case earlierFingerprint = "earlier_fingerprint"
        case fingerprintPrefix = "fingerprint_prefix"
        case name
        case subjectWithoutIssuer = "subject_without_issuer"
        /// The verified address of a person who has signed in.
        case address
        /// The text has the format of an ID, but the cluster has no record of it.
        case format

        /// Users choose names, but they cannot choose these.
        var isUnique: Bool { self == .secret || self == .id || self == .earlierFingerprint }
    }

    package let kind: Kind
    /// With `kind`, this identifies the match uniquely. It is never a secret.
    package let id: String
    package internal(set) var name: String
    package let way: Way
    /// A credential of which the cluster has no record counts as working.
    package internal(set) var standing: CredentialStanding = .works
    /// The subject of a token, if it is known.
    package internal(set) var subject: String?
    /// True if the text was an address, a whole certificate or a key in PEM format. Such a text means all of its matches together, so
    /// they are not ambiguous. If a restore lost a certificate's renewal, it matches both itself and its entry.
    var isJoint: Bool = false
    /// Set if the text was a whole certificate.
    var certificate: Certificate?
    /// Set if the text was a whole token.
    package internal(set) var token: VerifiedToken?

    /// What the access routes mean by a holder: an owner, together with the certificate or client that has this ID.
    package static func holder(_ text: String) -> Match { Match(kind: .owner, id: text, name: text, way: .id) }

    /// For a caller that already has the kind and the ID.
    package static func known(_ kind: Kind, id: String, token: VerifiedToken? = nil) -> Match {
        Match(kind: kind, id: id, name: id, way: .id, subject: token?.subject, token: token)
    }

    /// Returns a test for the stored items that this match stands for.
    func owns(in state: TrustState) -> (StoredItem) -> Bool {
        let identifier = Identifier(id)
        let earlier: [String] = earlierFingerprints(in: state)
        return { item in
            switch (kind, item.kind) {
            case (.owner, .certificate), (.owner, .oauthClient):
                if identifier.isOwner(of: item, in: state) { return true }
                // An owner from `holder(_:)` also stands for the certificate or client that has its text as an ID.
                return way == .id && identifier.wayByID(to: item, in: state) != nil
            case (.owner, _):
                return identifier.isOwner(of: item, in: state)
            case (.certificate, .certificate):
                return earlier.contains(item.id) || identifier.wayByID(to: item, in: state) != nil
            case (.certificate, .token), (.client, .token):
                return item.subject == tokenSubject(in: state)
            case (.key, .token):
                return state.namedTokens[item.id]?.keyID == id
            case (.issuer, .token):
                return item.owner.utf8.starts(with: "\(id):".utf8) && state.namedTokens[item.id]?.originClaims != nil
            default:
                return item.id == id && Kind(item.kind) == kind
            }
        }
    }

    func tokenSubject(in state: TrustState) -> String { kind == .client ? state.oauthClients[id]?.subject ?? id : id }

    /// The fingerprints that a certificate had before its renewals. They count as the holder's own, because other
    /// software accepts a replaced certificate until it is in the cluster's CRL.
    private func earlierFingerprints(in state: TrustState) -> [String] {
        guard kind == .certificate else { return [] }
        return state.certificates[id]?.renewal?.former
            ?? state.trustChanges.filter { $0.id == id }.compactMap(\.firstFingerprint)
    }

    /// The fingerprints of the certificates among which `owns` can find one.
    func candidates(among certificates: CertificateItems, in state: TrustState) -> Set<String> {
        guard kind == .owner || kind == .certificate else { return [] }
        return certificates.candidates(for: Identifier(id)).union(earlierFingerprints(in: state))
    }

    /// The stored tokens among which `owns` can find one.
    func candidateTokens(in state: TrustState) -> AnySequence<NamedTokenRecord> {
        switch kind {
        case .owner, .certificate, .client: state.tokens(ofSubject: tokenSubject(in: state))
        case .token: AnySequence(state.namedTokens[id].map { [$0] } ?? [])
        case .key, .issuer: state.signedTokens()
        case .addToken, .joinToken: AnySequence([])
        }
    }

    /// The name under which the match appears in the traces of what it issued. Nil if there is none, or it is unknown.
    func principal(in state: TrustState) -> String? {
        switch kind {
        case .owner, .certificate, .client: return id
        case .key: return state.importedKeys[id] == nil ? nil : VerifiedToken.importedSubject(keyID: id)
        case .issuer, .addToken, .joinToken: return nil
        case .token: return tokenPrincipal(in: state)
        }
    }

    /// The token's subject, unless its scopes show that it cannot have issued anything.
    private func tokenPrincipal(in state: TrustState) -> String? {
        // An issuer's rules or a certificate's entry may have granted more earlier.
        if let token, token.method == .issuer || token.method == .certificate { return token.subject }
        guard let scopes = token?.scopes.names ?? state.namedTokens[id]?.scopes else { return subject }
        let canIssue: Bool = scopes.contains { $0 == ScopeSet.administration || RoleScope.name(in: $0) != nil }
        guard canIssue else { return nil }
        return subject ?? state.namedTokens[id]?.subject
    }
}

extension Match {
    /// Nil for a source of trust that is not a credential.
    init?(_ item: AccessItem, way: Way) {
        guard let kind = Kind(item.kind) else { return nil }
        self.init(
            kind: kind, id: item.id, name: item.name, way: way, standing: item.standing, subject: item.subject)
    }
}

extension Match.Kind {
    /// Nil for a source of trust that is not a credential.
    init?(_ kind: AccessItem.Kind) {
        guard !kind.isShared else { return nil }
        self.init(rawValue: kind.rawValue)
    }
}

extension TokenView {
    /// False if the match is a token that cannot have issued anything. This needs no scan.
    package func mayHaveDescendants(_ match: Match) -> Bool {
        match.kind != .token || match.principal(in: state) != nil
    }
}

extension [Match] {
    /// Whether the user must choose one of the matches. Several secrets in one text are all meant.
    package var isAmbiguous: Bool { count > 1 && !allSatisfy { $0.isJoint || $0.way == .secret } }
}
