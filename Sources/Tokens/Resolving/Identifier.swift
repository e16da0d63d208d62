internal import HashTreeCollections
internal import Intake
package import TrustStore

/// A text that a user gives for a credential, and the rules by which it matches one.
///
/// Swift's `==` treats Unicode normalizations as equal. That is intended here, because users cannot see the difference.
package struct Identifier: Sendable {
    package let text: String
    /// The text without the quotes or markup that surround a copied ID.
    let id: String
    /// Set if the text is a fingerprint or the beginning of one.
    package let digits: String?

    /// Lists show this many digits. A shorter run of hexadecimal digits could be a name.
    private static let digitsMin: Int = 12
    /// How the console displays these actors.
    private static let actorLabels: [String: String] = ["root": "uid:0", "The cluster": "cluster"]

    package init(_ text: String) {
        self.text = text
        id = TokenIDText.unwrapped(text)
        digits = FingerprintText.digits(id).flatMap { $0.utf8.count >= Self.digitsMin ? $0 : nil }
    }

    /// Set if the text is a whole fingerprint.
    var fingerprint: String? { digits.flatMap { Fingerprint.isValid($0) ? $0 : nil } }

    /// The stored token with this ID, or the API key with this hash.
    static func token(for text: String, in state: TrustState) -> NamedTokenRecord? {
        let id: String = TokenIDText.unwrapped(text)
        if let record: NamedTokenRecord = state.namedTokens[id] { return record }
        guard let parsed = APIKeyHash.parsing(text) ?? APIKeyHash.parsing(id) else { return nil }
        return state.apiKey(withHash: parsed.hash)
    }

    /// The IDs of the deleted clients and certificates that had this name.
    package func deletedActors(in state: TrustState) -> Set<String> {
        let kinds: [TrustChangeRecord.Kind] = [.deletedClient, .deletedRoleClient, .deletedCertificate]
        return Set(
            state.trustChanges.filter { kinds.contains($0.kind) && $0.name == text }.flatMap {
                [$0.id, $0.firstFingerprint ?? $0.id]
            })
    }

    /// Every fingerprint that the cluster remembers of the certificates and trusted CAs that the text identifies.
    package func certificateFingerprints(in state: TrustState) -> [String] {
        var found = Set<String>(
            state.fingerprints(named: text) + (digits.map(state.fingerprints(beginningWith:)) ?? []))
        if let fingerprint { found.insert(fingerprint) }
        for entry in found.compactMap(state.certificateEntry(everNamed:)) {
            found.formUnion([entry.fingerprint, entry.firstFingerprint] + entry.earlierFingerprints)
        }
        let authorities = state.authorities.values.filter { way(toAuthority: $0.fingerprint, named: $0.name) != nil }
        return authorities.map(\.fingerprint) + found.sorted()
    }

    /// Whether the text is the name of the item's owner. The previous names of a certificate or a client count too.
    func isOwner(of item: StoredItem, in state: TrustState) -> Bool {
        switch item.kind {
        case .token, .addToken: item.owner == text
        case .certificate, .oauthClient: item.name == text || Self.names(ofID: item.id, in: state).contains(text)
        case .joinToken, .authority, .issuer, .importedKey, .member, .role: false
        }
    }

    /// How the text matches the item's ID or one of its fingerprints. Nil if it does not match.
    func wayByID(to item: StoredItem, in state: TrustState) -> Match.Way? {
        guard item.kind == .certificate else { return item.id == id || item.id == text ? .id : nil }
        return way(toCertificate: item.id, in: state)
            ?? item.firstFingerprint.flatMap { way(toCertificate: $0, in: state) }
    }

    /// How the text matches a trusted CA. Nil if it does not match.
    func way(toAuthority fingerprint: String, named name: String) -> Match.Way? {
        if digits == fingerprint { return .id }
        if let digits, fingerprint.hasPrefix(digits) { return .fingerprintPrefix }
        return name == text ? .name : nil
    }

    /// Whether the text identifies this actor of the audit log.
    package func matches(actor: String, in state: TrustState) -> Bool {
        if actor == text || actor == Self.actorLabels[text] { return true }
        if let issuer = IssuerName.prefix(ofSubject: actor), state.issuers[issuer] != nil {
            return actor == "\(issuer):\(text)"
        }
        let current: String = state.certificateEntry(everNamed: actor)?.fingerprint ?? actor
        if Self.names(ofID: current, in: state).contains(text) { return true }
        guard let digits else { return false }
        return actor.hasPrefix(digits)
    }

    /// The trust store entry that has or had this fingerprint.
    package func certificateEntry(in state: TrustState) -> TrustedCertificateRecord? {
        guard let fingerprint else { return nil }
        return state.certificateEntry(everNamed: fingerprint)
            ?? state.certificates.values.first { way(toCertificate: $0.fingerprint, in: state) != nil }
    }

    private func way(toCertificate current: String, in state: TrustState) -> Match.Way? {
        guard let digits else { return nil }
        if current == digits { return .id }
        let record: TrustedCertificateRecord? = state.certificates[current]
        let fingerprints: [String] = [current] + (record?.earlierFingerprints ?? [])
        // Of older certificates, an entry keeps only the first digits.
        let storedPrefixes: [String] = record?.history?.earlierPrefixes ?? []
        let firstDigits: Substring = digits.prefix(RenewalHistory.prefixDigitsCount)
        let isMatch: Bool =
            fingerprints.contains { $0.hasPrefix(digits) } || storedPrefixes.contains { $0.hasPrefix(firstDigits) }
        guard isMatch else { return nil }
        // A whole fingerprint that matches here is not the current one, which was handled above.
        return fingerprint == nil ? .fingerprintPrefix : .earlierFingerprint
    }

    /// The names of a certificate or a client, beginning with its first one.
    static func names(ofID id: String, in state: TrustState) -> [String] {
        if let client = state.oauthClients[id] { return client.allNames }
        var names: [String] = []
        if let entry = state.certificates[id] { names = entry.previousNames + [entry.name] }
        if let issued = state.issuedCertificates[id] { names.append(issued.subject) }
        return names
    }
}
