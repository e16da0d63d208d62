import Cluster
import HashTreeCollections
import Intake
import JOSE
import Tokens
import TrustStore

/// The changes that one request to `POST /1.0/revocations` needs, before they are committed.
struct TypedRevocationChanges: Sendable {
    /// What the request revokes.
    enum Target: Sendable {
        /// The tokens of `token_ids`. Each change is one batch of them.
        case tokenList(Tokens)
        /// One token, given in full or by its ID.
        case token(Match, Tokens)
        /// A signing key, a certificate, a subject or an issuer.
        case credential(Match)
        /// All tokens that were issued before some time.
        case everything
    }

    /// The tokens that a request names individually.
    struct Tokens: Sendable {
        /// One ID for each text of the request.
        let ids: [String]
        /// How many of the texts are also the name or the subject of tokens that still work.
        let ambiguousCount: Int
    }

    let target: Target
    /// Unless the target is a list, the response describes the last change.
    let changes: [any Change]
    var warnings: [String] = []
}

extension TypedRevocationChanges {
    /// Translates the fields of a request into changes.
    struct Builder {
        let exchange: Exchange
        let request: RevocationRequest
        /// The roles that limit the caller. Nil for an administrator.
        let roles: [RoleRecord]?

        func build() throws(Problem) -> TypedRevocationChanges {
            switch request.subject {
            case .token(let bytes): try forToken(bytes)
            case .tokenID(let text): forTokenID(text)
            case .many(let texts): forTokenList(texts)
            case .keyID(let id): try forKey(id)
            case .broad(.certificate(let fingerprint)): try forCertificate(fingerprint)
            case .broad(.subject(let name, let before)): forCredential(.subject(name, before: before), .holder(name))
            case .broad(.issuer(let name, let before)):
                forCredential(.issuer(name, before: before), .known(.issuer, id: name))
            case .broad(let target): forEverything(target)
            }
        }

        // MARK: Tokens

        /// Only a valid signature shows that the ID in a token is its own.
        private func forToken(_ bytes: [UInt8]) throws(Problem) -> TypedRevocationChanges {
            let verdict = exchange.member.verify(
                bytes.span, in: exchange.view, expecting: Expectation(), cache: nil, isUse: false)
            switch verdict {
            case .accepted(let token), .rejected(_, let token?):
                let change = RoleAccess(exchange: exchange).revocation(of: token, reason: request.reason)
                let match = Match.known(.token, id: token.tokenID, token: token)
                let tokens = Tokens(ids: [token.tokenID], ambiguousCount: 0)
                return TypedRevocationChanges(target: .token(match, tokens), changes: [change])
            case .rejected(let reason, nil) where reason.isOfMember:
                throw Problem(ofMember: reason)
            case .rejected(let reason, nil):
                throw .field(
                    "token", "is not a valid token of this cluster (\(reason.rawValue)); use token_id to revoke by ID")
            }
        }

        private func forTokenID(_ text: String) -> TypedRevocationChanges {
            let now = exchange.member.time.roughSeconds
            let list = TokenList([text], in: exchange.view.tokens, at: now, roles: roles)
            // One text can yield two IDs: that of the stored token that it identifies, and the text itself.
            // The response describes the first ID, so its change must come last.
            let changes: [any Change] = list.ids.reversed().map {
                RevokeToken(tokenID: $0, expiresAt: request.expiresAt, reason: request.reason)
            }
            var warnings = ambiguityWarnings(of: list, texts: [text])
            if roles == nil, warnings.isEmpty, let namesake = token(named: text, outside: list, at: now) {
                let command = Remedy.revoke(namesake.id, kind: .token).command
                warnings = ["A token that has this ID as its name was not revoked. To revoke it, run `\(command)`."]
            }
            let match = Match.known(.token, id: list.ids[0])
            return TypedRevocationChanges(
                target: .token(match, tokens(of: list, textCount: 1)), changes: changes, warnings: warnings)
        }

        private func forTokenList(_ texts: [String]) -> TypedRevocationChanges {
            let list = TokenList(texts, in: exchange.view.tokens, at: exchange.member.time.roughSeconds, roles: roles)
            let expiresAt = request.expiresAt
            let batches: [any Change] = stride(from: 0, to: list.ids.count, by: RevokeTokens.countMax).map { start in
                let ids = list.ids[start...].prefix(RevokeTokens.countMax)
                return RevokeTokens(ids.map { .init(id: $0, expiresAt: expiresAt) }, reason: request.reason)
            }
            return TypedRevocationChanges(
                target: .tokenList(tokens(of: list, textCount: texts.count)), changes: batches,
                warnings: ambiguityWarnings(of: list, texts: texts))
        }

        /// The list begins with one ID for each text. Any further IDs are revoked, but not counted.
        private func tokens(of list: TokenList, textCount: Int) -> Tokens {
            Tokens(ids: Array(list.ids.prefix(textCount)), ambiguousCount: list.ambiguous.count)
        }

        private func ambiguityWarnings(of list: TokenList, texts: [String]) -> [String] {
            list.ambiguous.prefix(Resolver.suggestionsMax).map { position in
                "\(QuotedText.quoted(texts[position])) is the name or the subject of tokens that still work. Revoke them with `credence revoke`."
            }
        }

        /// A stored token with this name that has not ended, and that the list does not revoke.
        private func token(named name: String, outside list: TokenList, at now: Int64) -> NamedTokenRecord? {
            let view = exchange.view.tokens
            guard view.state.mayHaveTokens(withNameOrSubject: name) else { return nil }
            return view.state.tokens(withNameOrID: name).first { record in
                !list.ids.contains(record.id) && !view.standing(of: record, at: now).hasEnded
            }
        }

        // MARK: Other targets

        private func forKey(_ id: String) throws(Problem) -> TypedRevocationChanges {
            // The ID of an imported key can look like a fingerprint.
            if exchange.state.signingKeys[id] == nil, let fingerprint = FingerprintText.whole(id) {
                return try forCertificate(fingerprint)
            }
            return forCredential(.key(kid: id), .known(.key, id: id))
        }

        private func forCertificate(_ fingerprint: String) throws(Problem) -> TypedRevocationChanges {
            let state = exchange.state
            try RevocationRun.requireRevocable(fingerprint, in: state)
            // A restore can lose a renewal. The certificate then still belongs to an entry that lacks its fingerprint.
            if let certificate = request.certificate,
                let entry = RenewalPermit.entry(ofLostRenewal: certificate, in: state)
            {
                // A role cannot revoke a fingerprint that the cluster does not know.
                guard roles == nil else { return forFingerprints([entry.fingerprint]) }
                return forFingerprints([entry.fingerprint, fingerprint])
            }
            guard state.certificateEntry(everNamed: fingerprint) == nil else { return forFingerprints([fingerprint]) }

            // Verification does not know the oldest fingerprints of a renewed certificate.
            if let entry = Identifier(fingerprint).certificateEntry(in: state),
                entry.renewal?.former.contains(fingerprint) != true
            {
                return forFingerprints([entry.fingerprint])
            }
            var result = forFingerprints([fingerprint])
            let revokesAuthority: Bool = result.changes.contains { ($0 as? Revoke)?.authority != nil }
            if state.authorities[fingerprint] != nil || revokesAuthority {
                result.warnings.append(
                    "This is the certificate of a CA. All clients below it are rejected, unless they have a trust store entry."
                )
            } else if state.issuedCertificates[fingerprint] == nil {
                result.warnings.append(
                    "No trust store entry has this fingerprint. That is normal if a trusted CA issued the certificate. Otherwise, revoke it by its name."
                )
            }
            return result
        }

        /// - Parameter fingerprints: At least one. The check of what still works starts from the first.
        private func forFingerprints(_ fingerprints: [String]) -> TypedRevocationChanges {
            TypedRevocationChanges(
                target: .credential(.known(.certificate, id: fingerprints[0])),
                changes: fingerprints.map { fingerprint in
                    var change: Revoke = revocation(of: .certificate(fingerprint: fingerprint))
                    // A role may not see CAs.
                    if roles == nil {
                        change.authority = exchange.view.tokens.authority(
                            revokedWith: fingerprint, given: request.certificate)
                    }
                    return change
                })
        }

        private func forCredential(_ target: Revoke.Target, _ match: Match) -> TypedRevocationChanges {
            TypedRevocationChanges(target: .credential(match), changes: [revocation(of: target)])
        }

        private func forEverything(_ target: Revoke.Target) -> TypedRevocationChanges {
            var change: Revoke = revocation(of: target)
            change.isReversible = true
            var result = TypedRevocationChanges(target: .everything, changes: [change])
            let hasImportedSecrets = exchange.state.importedKeys.values.contains { $0.origin != .cluster }
            if hasImportedSecrets {
                result.warnings.append(
                    "Forest and Lotus tokens have no issue time, so all tokens of the imported secrets stay rejected. Give each node a new secret, and import it."
                )
            }
            return result
        }

        private func revocation(of target: Revoke.Target) -> Revoke {
            Revoke(target, reason: request.reason, keepsAPIKeys: request.keepsAPIKeys)
        }
    }
}
