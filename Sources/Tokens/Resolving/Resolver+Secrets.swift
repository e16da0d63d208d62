internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import TrustStore

/// Identifies credentials by their own text: a token, a secret, or a certificate or public key in PEM format.
extension Resolver {
    /// The parts of a text that may be secrets or certificates. Unless it contains PEM, the whole text is one of them.
    package static func candidates(in text: String) -> [String] {
        let wholeText: [String] = text.contains("-----BEGIN") ? [] : [PlainText.trimmed(text)]
        return wholeText + LeakedText(text).all
    }

    /// The credentials whose secrets are among the strings. No string is treated as a name or an ID.
    package func secrets(among candidates: [String]) -> [Match] {
        let itemsByHash: [[UInt8]: StoredItem] = itemsBySecretHash()
        let found: [Match] =
            view.completing(candidates).flatMap { matches(ofSecret: $0, among: itemsByHash) }
            + matches(of: LeakedKeys(among: candidates))
        var seenIDs: Set<String> = []
        return found.filter { seenIDs.insert($0.id).inserted }
    }

    /// The OAuth clients, enrollment tokens and join tokens that the caller may see.
    private func itemsBySecretHash() -> [[UInt8]: StoredItem] {
        var itemsByHash: [[UInt8]: StoredItem] = [:]
        for item in items where !item.kind.isShared {
            let client: OAuthClientRecord? = view.state.oauthClients[item.id]
            let currentHashes: [[UInt8]?] = [
                client?.secretHash, view.state.addTokens[item.id]?.secretHash,
                view.state.joinTokens[item.id]?.secretHash,
            ]
            for case let hash? in currentHashes { itemsByHash[hash] = item }
            for hash in client?.secretHashes(at: now) ?? [] { itemsByHash[hash] = item }
        }
        return itemsByHash
    }

    private func matches(ofSecret text: String, among itemsByHash: [[UInt8]: StoredItem]) -> [Match] {
        if text.utf8.starts(with: "-----BEGIN".utf8), let certificate = try? Certificate(pem: text) {
            return resolve(certificate)
        }

        let hashes: [[UInt8]] = [
            ClientSecretHash.of(text), TokenSecretHash.ofEnrollment(text), TokenSecretHash.ofJoin(text),
        ]
        var found: [Match] = hashes.compactMap { itemsByHash[$0] }.compactMap {
            Match(view.judged($0, at: now), way: .secret)
        }
        if let token: Match = token(withSecret: text) { found.append(token) }
        return found
    }

    /// Matches a token whose signature or secret is valid, even if a rule rejects it.
    private func token(withSecret text: String) -> Match? {
        let verdict: Verdict = TokenVerifier.verify(text.utf8.span, in: view, now: now)
        switch verdict {
        case .accepted(let token), .rejected(_, let token?):
            guard isVisible(token.subject) else { return nil }
            return Match(
                kind: .token, id: token.tokenID, name: view.state.namedTokens[token.tokenID]?.name ?? "", way: .secret,
                standing: view.standing(of: token, at: now), subject: token.subject,
                token: token)
        case .rejected(_, nil): return nil
        }
    }

    /// The certificates and signing keys whose private keys have leaked.
    private func matches(of keys: LeakedKeys) -> [Match] {
        var found: [Match] = keys.entries(in: view.state).flatMap { resolve($0.fingerprint, kind: .certificate) }
        if roles == nil { found += keys.signingKeys(in: view.state).flatMap { resolve($0.kid, kind: .key) } }
        for position in found.indices { found[position].isJoint = true }
        return found
    }

    /// If a restore lost the renewal that issued this certificate, its entry has another fingerprint. Both are meant.
    private func resolve(_ certificate: Certificate) -> [Match] {
        let entry: TrustedCertificateRecord? = RenewalPermit.entry(ofLostRenewal: certificate, in: view.state)
        // `acceptsUnseen` also matches a fingerprint of which the cluster has no record.
        var found: [Match] = [entry?.fingerprint, certificate.fingerprint].compactMap(\.self).flatMap {
            resolve($0, kind: .certificate, acceptsUnseen: true)
        }
        for position in found.indices {
            found[position].isJoint = true
            found[position].certificate = certificate
            if found[position].way == .format { found[position].name = certificate.subjectCommonName ?? "" }
        }
        return found
    }
}

extension TokenView {
    /// The prefixes by which a part of an API key is recognized.
    var knownAPIKeyPrefixes: Set<String> { state.namedTokens.apiKeyPrefixes.union([APIKeyText.defaultPrefix]) }

    /// Adds each API key that is inside a candidate, or whose prefix the candidate lacks.
    func completing(_ candidates: [String]) -> [String] {
        candidates + APIKeyText.completed(from: candidates, prefixes: knownAPIKeyPrefixes)
    }
}
