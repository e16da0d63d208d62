import HashTreeCollections
import Notation
import TrustStore

/// Compares API keys and OAuth clients, whose secrets can be rotated.
extension RevocationComparison {
    func apiKeyRestrictions(in target: TrustState, now: Int64) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for old in [before.namedTokens.values, AnySequence(interim.tokens)].joined() where old.apiKey != nil {
            let new: NamedTokenRecord? = after.namedTokens[old.id]
            guard new != old, let kept = target.namedTokens[old.id], kept.expiresAt > now,
                !target.isPermanentlyRevoked(apiKey: kept)
            else { continue }
            if let new {
                missing += endedSecrets(old: old, new: new, kept: kept, now: now)
                missing += Self.edits(old: old, new: new, kept: kept)
            } else if hasExpiredEarly(old) {
                missing.append(
                    MissingRevocation(
                        "\(Self.name(of: kept)) has expired early",
                        .token(RevokeTokens.Token(id: kept.id, expiresAt: kept.expiresAt), reason: nil)))
            }
        }
        return missing
    }

    /// For a key whose record was deleted. Only a key that has expired leaves no revocation behind.
    private func hasExpiredEarly(_ old: NamedTokenRecord) -> Bool {
        old.expiresAt > after.appliedAtMilliseconds / 1_000 && !after.revokedTokens.contains(old.id)
    }

    private func endedSecrets(old: NamedTokenRecord, new: NamedTokenRecord, kept: NamedTokenRecord, now: Int64)
        -> [MissingRevocation]
    {
        guard let oldKey = old.apiKey, let newKey = new.apiKey, let keptKey = kept.apiKey else { return [] }
        let oldEnds = SecretEnds(oldKey)
        let newEnds = SecretEnds(newKey)
        let lasting: [APIKeyHash] = SecretEnds(keptKey).lasting(beyond: newEnds, shortenedFrom: oldEnds, now: now)
        guard !lasting.isEmpty else {
            let mayHaveEnded: Bool = hasGap && SecretEnds(keptKey).isRival(of: newEnds, after: oldEnds)
            return mayHaveEnded ? [MissingRevocation("\(Self.name(of: kept)) was rotated", .manual)] : []
        }
        guard lasting.contains(keptKey.hash) else {
            var edit = APIKeyEdit(of: kept)
            edit.endsOverlap = true
            return [
                MissingRevocation("a previous secret of \(Self.name(of: kept)) was ended", change: EditAPIKeys([edit]))
            ]
        }
        // An overlap would also keep the earlier secrets.
        let overlap: Int64 =
            lasting.count == 1 ? newEnds.remainingSeconds(of: keptKey.hash, now: now) : 0
        let rotation: [any Change]
        if let prefix = newKey.prefix, let lastFour = newKey.lastFour {
            rotation = [
                RotateAPIKey(
                    id: kept.id, hash: newKey.hash, prefix: prefix, lastFour: lastFour, overlapSeconds: overlap)
            ]
        } else {
            // Only an imported secret has no prefix.
            rotation = ImportKeyRotations.parts(of: [ImportKeyRotations.Rotation(of: kept, to: newKey)])
        }
        return [MissingRevocation("\(Self.name(of: kept)) was rotated", .changes(rotation, trace: new.trace))]
    }

    private static func edits(old: NamedTokenRecord, new: NamedTokenRecord, kept: NamedTokenRecord)
        -> [MissingRevocation]
    {
        var missing: [MissingRevocation] = []
        func add(_ text: String, _ set: (inout APIKeyEdit) -> Void) {
            var edit = APIKeyEdit(of: kept)
            set(&edit)
            missing.append(MissingRevocation("\(name(of: kept)) \(text)", change: EditAPIKeys([edit])))
        }
        if let hold = new.apiKey?.disabled, hold != old.apiKey?.disabled, kept.apiKey?.disabled == nil {
            var edit = APIKeyEdit(of: kept)
            edit.isDisabled = true
            let disabling = MissingRevocation(
                "\(name(of: kept)) was disabled", change: EditAPIKeys([edit], reason: hold.reason))
            missing.append(disabling.made(by: hold.createdBy, at: hold.createdAt))
        }
        if new.expiresAt < min(old.expiresAt, kept.expiresAt) {
            add("was set to expire at \(RFC3339.text(new.expiresAt))") { $0.expiresAt = new.expiresAt }
        }
        let scopes: [String] = withdrawn(from: old.scopes, in: new.scopes, keptIn: kept.scopes)
        if !scopes.isEmpty {
            add("lost the scopes \(scopes.joined(separator: ", "))") {
                $0.scopes = kept.scopes.filter { !scopes.contains($0) }
            }
        }
        let audiences: [String] = withdrawn(
            from: old.audiences ?? [], in: new.audiences ?? [], keptIn: kept.audiences ?? [])
        if !audiences.isEmpty {
            add("lost the audiences \(audiences.joined(separator: ", "))") {
                $0.audiences = kept.audiences?.filter { !audiences.contains($0) }
            }
        }
        if !haveSameOwnerAndMetadata(old, new), haveSameOwnerAndMetadata(old, kept) {
            missing.append(MissingRevocation("\(name(of: kept)) got another subject, role or metadata", .manual))
        }
        return missing
    }

    /// Services can base decisions on each of these.
    private static func haveSameOwnerAndMetadata(_ one: NamedTokenRecord, _ other: NamedTokenRecord) -> Bool {
        one.subject == other.subject && one.roleID == other.roleID && one.apiKey?.metadata == other.apiKey?.metadata
    }

    // MARK: - OAuth clients

    func clientRestrictions(in target: TrustState, now: Int64) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for old in before.oauthClients.values.sorted(by: { $0.id < $1.id }) + interim.clients {
            guard let kept: OAuthClientRecord = target.oauthClients[old.id] else { continue }
            let name: String = "the OAuth client \(kept.id) (\(kept.name))"
            guard let new: OAuthClientRecord = after.oauthClients[old.id] else {
                missing.append(MissingRevocation("\(name) was removed", change: RemoveOAuthClient(id: old.id)))
                continue
            }
            let lasting: [[UInt8]] = SecretEnds(kept).lasting(
                beyond: SecretEnds(new), shortenedFrom: SecretEnds(old), now: now)
            if !lasting.isEmpty {
                let remedy: MissingRevocation.Remedy = rotation(ending: lasting, of: kept, to: new, now: now)
                missing.append(MissingRevocation("the secret of \(name) was rotated", remedy))
            } else if hasGap, SecretEnds(kept).isRival(of: SecretEnds(new), after: SecretEnds(old)) {
                missing.append(MissingRevocation("the secret of \(name) was rotated", .manual))
            }
            let scopes: [String] = Self.withdrawn(from: old.scopes, in: new.scopes, keptIn: kept.scopes)
            if !scopes.isEmpty {
                let edit = ChangeOAuthClient(id: old.id, scopes: kept.scopes.filter { !scopes.contains($0) })
                missing.append(
                    MissingRevocation("\(name) lost the scopes \(scopes.joined(separator: ", "))", change: edit))
            }
            if !hasSameAudiencesAndClaims(new, in: after, as: old), hasSameAudiencesAndClaims(kept, in: target, as: old)
            {
                missing.append(MissingRevocation("\(name) got other audiences or claims", .manual))
            }
            if Self.isLost(\.tokenType, old: old, new: new, kept: kept) {
                missing.append(MissingRevocation("\(name) got another token type", .manual))
            }
        }
        return missing
    }

    private func rotation(
        ending lasting: [[UInt8]], of kept: OAuthClientRecord, to new: OAuthClientRecord, now: Int64
    ) -> MissingRevocation.Remedy {
        guard lasting.contains(kept.secretHash) else {
            // A rotation to the current secret ends every overlap.
            let secret = ChangeOAuthClient.NewSecret(hash: kept.secretHash, formerSeconds: 0)
            return .changes([ChangeOAuthClient(id: kept.id, secret: secret)], trace: kept.trace)
        }
        let overlap: Int64 =
            lasting.count == 1 ? SecretEnds(new).remainingSeconds(of: kept.secretHash, now: now) : 0
        let secret = ChangeOAuthClient.NewSecret(hash: new.secretHash, formerSeconds: overlap)
        return .changes([ChangeOAuthClient(id: kept.id, secret: secret)], trace: new.trace)
    }

    /// Feature level 9 lists the audiences that a client had implicitly, which takes no access away.
    private func hasSameAudiencesAndClaims(_ client: OAuthClientRecord, in state: TrustState, as old: OAuthClientRecord)
        -> Bool
    {
        let hasSameAudiences: Bool = state.audiences(of: client) == before.audiences(of: old)
        return hasSameAudiences && client.exchangeFrom == old.exchangeFrom && client.claims == old.claims
    }
}
