internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import JOSE
internal import TrustStore

/// Identifies credentials by their own text: a token, a secret, or a certificate in PEM format.
extension Resolver {
    package static func candidates(in text: String) -> [String] {
        (text.contains("-----BEGIN") ? [] : [PlainText.trimmed(text)]) + LeakedText.candidates(in: text)
            + LeakedText.certificates(in: text)
    }

    /// The credentials whose secrets are among the strings. No string is treated as a name or an ID.
    package func secrets(among candidates: [String]) -> [Match] {
        var hashed: [[UInt8]: AccessItem] = [:]
        for item in items {
            let client: OAuthClientRecord? = view.state.oauthClients[item.id]
            let hashes: [[UInt8]?] = [
                client?.secretHash, view.state.addTokens[item.id]?.secretHash,
                view.state.joinTokens[item.id]?.secretHash,
            ]
            for hash in hashes.compactMap(\.self) + (client?.secretHashes(at: now) ?? []) where !item.kind.isShared {
                hashed[hash] = item
            }
        }
        var seen: Set<String> = []
        return candidates.flatMap { (text: String) -> [Match] in
            if text.hasPrefix("-----BEGIN"), let certificate = try? Certificate(pem: text) {
                return resolve(certificate)
            }
            let hashes: [[UInt8]] = [
                ClientSecretHash.of(text), TokenSecretHash.ofEnrollment(text), TokenSecretHash.ofJoin(text),
            ]
            return (hashes.map { hashed[$0].flatMap { Match($0, way: .secret) } } + [token(withSecret: text)])
                .compactMap(\.self)
        }.filter { seen.insert($0.id).inserted }
    }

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

    /// If a restore lost the renewal that issued this certificate, its entry has another fingerprint. Both are meant.
    private func resolve(_ certificate: Certificate) -> [Match] {
        let entry: TrustedCertificateRecord? = RenewalPermit.entry(ofLostRenewal: certificate, in: view.state)
        var found: [Match] = [entry?.fingerprint, certificate.fingerprint].compactMap(\.self).flatMap {
            resolve($0, kind: .certificate, acceptsUnseen: true)
        }
        for position in found.indices { found[position].isJoint = true }
        return found
    }
}
