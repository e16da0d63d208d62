internal import HashTreeCollections
internal import TrustStore

/// Identifies owners. An owner has no record of its own, and is only a name that credentials share.
extension Resolver {
    /// An owner is known from a stored credential of its own, or from something that it issued or changed. Returns nil
    /// for an unknown owner, and for one that the caller may not see.
    func owner(_ name: String, way: Match.Way) -> Match? {
        guard isVisible(name) else { return nil }
        let identifier = Identifier(name)
        let tokens: AnySequence<NamedTokenRecord> = view.state.tokens(ofSubject: name)
        // One token shows that the owner exists. If any token has not ended, it is one of those.
        let token: NamedTokenRecord? =
            tokens.first { !view.standing(of: $0, at: now).hasEnded } ?? tokens.first { _ in true }
        var own: [StoredItem] = candidates(for: identifier).filter { identifier.isOwner(of: $0, in: view.state) }
        if let token { own.append(view.item(of: token)) }

        func match(_ standing: CredentialStanding) -> Match {
            Match(kind: .owner, id: name, name: name, way: way, standing: standing)
        }
        if own.contains(where: { !view.judged($0, at: now).standing.hasEnded }) { return match(.works) }
        let hasImportedKey: Bool = view.state.importedKeys.keys.contains {
            VerifiedToken.importedSubject(keyID: $0) == name
        }
        if hasImportedKey || view.state.person(name) != nil { return match(.works) }
        // All of the owner's stored credentials have ended. This counts as revoked even if they have only expired.
        if !own.isEmpty { return match(.revoked) }
        return identifier.fingerprint == nil && isTraced(name) ? match(.works) : nil
    }

    /// Whether the cluster knows this owner, and the owner was never revoked or has a credential that has not ended.
    func hasAccess(owner name: String) -> Bool {
        guard owner(name, way: .name) != nil else { return false }
        let wasNeverRevoked = view.state.broadRevocations[RevocationTarget.name(ofSubject: name)] == nil
        return wasNeverRevoked
            || view.state.tokens(ofSubject: name).contains { !view.standing(of: $0, at: now).hasEnded }
            || hasItem(owner: name)
    }

    /// True if a text that names both an owner and some of its tokens needs no choice between them. That is the case if the
    /// owner has only one token, or no other stored credentials than those tokens.
    func isEquivalent(owner: String, toTokensNamed name: String) -> Bool {
        let tokens: AnySequence<NamedTokenRecord> = view.state.tokens(ofSubject: owner)
        guard Self.current(tokens, view, now).count > 1 else { return true }
        let hasOtherToken: Bool = tokens.contains { $0.name != name && view.standing(of: $0, at: now).isCurrent }
        return !hasOtherToken && !hasItem(owner: owner)
    }

    /// Whether the owner has a certificate, a client or an enrollment token that has not ended.
    private func hasItem(owner: String) -> Bool {
        let identifier = Identifier(owner)
        return candidates(for: identifier).contains {
            identifier.isOwner(of: $0, in: view.state) && !view.judged($0, at: now).standing.hasEnded
        }
    }

    /// Whether the name appears in the trace of anything that is stored. A caller with roles may not learn that.
    func isTraced(_ name: String) -> Bool {
        guard roles == nil else { return false }
        let principal: String = Principal.digest(of: name)
        func isIn(_ trace: IssuanceTrace) -> Bool { trace.steps.contains { $0.principal == principal } }
        return items.contains { isIn($0.trace) } || view.state.trustChanges.contains { isIn($0.trace) }
            || view.state.certificateTraces.contains(where: isIn)
            || view.state.oneTokenOfEachIssuer.contains { isIn($0.trace) }
    }
}
