internal import Crypto
internal import Intake
internal import JOSE
internal import Notation
internal import TrustStore

/// The parts of a leak that look like secrets, but that neither match a credential nor are known to have ended.
///
/// The secret of an OAuth client and an imported API key have no format by which an unknown one could be recognized.
package struct LeakRemainder: Sendable {
    private static let unknownHere: String =
        "is unknown to this cluster. It may be valid in another one, or may have been copied incorrectly."

    private let view: TokenView
    private let matchedIDs: Set<String>
    private let now: Int64
    /// One sentence or two about each part. None contains the secret.
    package private(set) var descriptions: [String] = []

    /// - Parameters:
    ///   - matches: What the candidates identify.
    ///   - isAdministrator: Whether the caller may see the names of CAs and members.
    package init(
        among candidates: [String], matches: [Match], in view: TokenView, at now: Int64, isAdministrator: Bool
    ) {
        self.view = view
        self.now = now
        matchedIDs = Set(matches.map(\.id))
        descriptions += privateKeys(LeakedKeys(among: candidates), isAdministrator: isAdministrator)
        descriptions += apiKeys(among: view.completing(candidates))
        descriptions += jwts(among: candidates)
        descriptions += admissionTokens(among: candidates)
    }

    private func privateKeys(_ keys: LeakedKeys, isAdministrator: Bool) -> [String] {
        func advice(_ purpose: String, _ remedy: Remedy) -> String {
            isAdministrator ? "To \(purpose), run `\(remedy.command)`." : "Tell an administrator."
        }
        let trusted: [AuthorityRecord] = keys.authorities(in: view.state).filter {
            !matchedIDs.contains($0.fingerprint) && !view.authority(ofCertificate: $0.fingerprint).isRevoked
        }
        var found: [String] = trusted.map {
            "The input has the private key of a trusted CA. "
                + advice("stop trusting all of its clients", .revoke($0.fingerprint))
        }
        found += keys.clusterKeys(in: view.state).map {
            "The input has the private key of \($0.owner). " + advice("replace it", $0.remedy)
        }
        let unknown: String =
            "A private key in the input matches no stored client certificate or signing key. "
            + "If a trusted CA issued its certificate, revoke that certificate by its file."
        return found + repeatElement(unknown, count: keys.unmatchedCount(in: view.state))
    }

    /// A key without a correct checksum is recognized by its prefix.
    private func apiKeys(among candidates: [String]) -> [String] {
        // A wrapped key is also a candidate without its last line.
        var byStart: [ArraySlice<UInt8>: [APIKeyFragment]] = [:]
        var knownStarts: Set<ArraySlice<UInt8>> = []
        for candidate in candidates {
            let fragments: [APIKeyFragment] = APIKeyFragment.all(in: candidate)
            for fragment in fragments { byStart[fragment.start, default: []].append(fragment) }
            if !fragments.isEmpty, view.apiKey(withSecret: candidate) != nil {
                knownStarts.formUnion(fragments.map(\.start))
            }
        }
        let unknown: [[APIKeyFragment]] = byStart.filter { !knownStarts.contains($0.key) }.map(\.value)
        guard !unknown.isEmpty else { return [] }
        let prefixes: Set<String> = view.knownAPIKeyPrefixes
        return unknown.compactMap { (fragments) -> String? in
            if let key: String = fragments.compactMap(\.wholeKey).first {
                return "The API key that ends in \(key.suffix(4)) \(Self.unknownHere)"
            }
            for fragment in fragments {
                guard let prefix: String = fragment.prefix(among: prefixes) else { continue }
                return "The text that begins with \(prefix)_\(fragment.shownDigits) looks like an API key that is "
                    + "cut short, split or mistyped. Pass the whole key, or revoke it by its name."
            }
            return nil
        }.sorted()
    }

    private func jwts(among candidates: [String]) -> [String] {
        // Wrapped lines can be joined in several ways, so one token can have several candidates.
        let byPayload = [Substring: [String]](grouping: candidates.filter(PastedToken.isWholeJWS)) {
            $0.split(separator: ".", omittingEmptySubsequences: false)[1]
        }
        return byPayload.sorted { $0.key < $1.key }.compactMap { (payload, texts) -> String? in
            guard let claims: JSON = Base64URL.decode(String(payload)).flatMap({ try? JSON(parsing: $0) }) else {
                return nil
            }
            let isMatched: Bool = claims["jti"]?.stringValue.map(matchedIDs.contains) ?? false
            guard !isMatched, !hasPassed(claims["exp"]?.integerValue), !texts.contains(where: isKnown) else {
                return nil
            }
            let names: [String] = ["iss", "sub"].compactMap { name in
                claims[name]?.stringValue.map { "\(name) \(QuotedText.quoted($0))" }
            }
            return "A JWT\(names.isEmpty ? "" : " with " + names.joined(separator: " and ")) \(Self.unknownHere)"
        }
    }

    /// Whether its signature is valid here, or its key is retired.
    private func isKnown(_ jwt: String) -> Bool {
        switch TokenVerifier.verify(jwt.utf8.span, in: view, now: now) {
        case .accepted, .rejected(_, .some), .rejected(.keyRetired, _): true
        case .rejected: false
        }
    }

    /// Join and enrollment tokens name their cluster. One that names this cluster has a match, or has ended.
    private func admissionTokens(among candidates: [String]) -> [String] {
        let tokens: [JSON] = candidates.filter { $0.hasPrefix("eyJ") }.compactMap {
            PastedToken.object(sent: $0)?.object
        }
        guard !tokens.isEmpty else { return [] }
        let cluster: ClusterRecord? = view.state.cluster
        let certificates: [[UInt8]?] = [
            cluster?.caCertificate, cluster?.formerAuthority?.certificate, cluster?.serverCertificate.first,
        ]
        let own: [String] = certificates.compactMap { try? $0.map(Certificate.init(der:))?.fingerprint }
        var seenSecrets: Set<String> = []
        return tokens.compactMap { (token) -> String? in
            guard let fingerprint: String = token["fingerprint"]?.stringValue, !own.contains(fingerprint),
                !hasPassed(token["expires_at"]?.stringValue.flatMap(RFC3339.seconds)),
                let secret: String = token["secret"]?.stringValue, seenSecrets.insert(secret).inserted,
                Resolver(in: view, at: now).secrets(among: [secret]).isEmpty
            else { return nil }
            let address: String = token["addresses"]?.arrayValue?.first?.stringValue ?? fingerprint
            return "A join or enrollment token for \(QuotedText.quoted(address)) \(Self.unknownHere)"
        }
    }

    /// A token that never expires has no time, or zero.
    private func hasPassed(_ expiry: Int64?) -> Bool {
        guard let expiry else { return false }
        return expiry > 0 && expiry < now
    }
}
