internal import HashTreeCollections
internal import Intake
internal import Notation
internal import TrustStore

/// Advice for a text that may not identify what the user meant. Nothing here is ever acted on, and no sentence
/// repeats a text that matched nothing, because it could be a secret.
extension Resolver {
    package static let suggestionsMax: Int = 5
    private static let prefixLengthMin: Int = 3
    /// No index can find a similar name, so only this many of the newest stored tokens are compared.
    private static let comparedTokensMax: Int = 100_000

    /// Identifiers that differ from the text only in case, punctuation or encoding, or that begin with it.
    package func nearMatches(of text: String) -> [String] {
        let wanted: [UInt8] = Self.folded(text)
        func isNear(_ name: String) -> Bool {
            name != text
                && [name[...], name.drop { $0 != ":" }].map(Self.folded).contains {
                    !$0.isEmpty && ($0 == wanted || wanted.count >= Self.prefixLengthMin && $0.starts(with: wanted))
                }
        }
        func near(_ names: [String]) -> [String] {
            Set(names).filter(isNear).sorted { ($0.utf8.count, $0) < ($1.utf8.count, $1) }
        }
        let tokens = view.state.tokensByCreation(newestFirst: true).prefix(Self.comparedTokensMax).lazy.filter {
            isVisible($0.subject) && [$0.subject, $0.name, $0.id].contains(where: isNear)
        }
        let credentials: [AccessItem] =
            allItems.filter { !$0.kind.isShared && !$0.isDeleted } + tokens.prefix(Self.namesakesMax).map(view.item)
        let names: [String] = credentials.flatMap { [$0.owner] + Identifier.names(ofID: $0.id, in: view.state) }
        let owners: [String] = near(names + (roles == nil ? Array(view.state.issuers.keys) : []))
        // A token's name reaches only that token, so it is suggested only if no owner is similar.
        return Array(
            (owners.isEmpty ? near(credentials.map(\.name) + credentials.map(\.id)) : owners).prefix(
                Self.suggestionsMax))
    }

    /// What to do when the text matches nothing.
    package func advice(forUnmatched text: String) -> String {
        let identifier = Identifier(text)
        if identifier.fingerprint != nil {
            return
                "If a trusted CA issued this certificate, add --unseen. For a certificate that was renewed many times, use its name."
        }
        if TokenIDText.isStandard(identifier.id) { return "If this is the ID of an unnamed token, add --unseen." }
        if PastedToken.isWhole(in: text) {
            return "Run `credence token explain` to see why this token is not recognized."
        }
        let subject: String = view.state.issuers.isEmpty ? "SUBJECT" : "[ISSUER:]SUBJECT"
        return "For a subject that has only unnamed tokens, use `credence revoke --kind owner --unseen \(subject)`."
            + (view.state.authorities.isEmpty
                ? "" : " For a certificate that a trusted CA issued, use its fingerprint.")
    }

    /// Warnings for a request that takes the text literally as a subject or an owner.
    package func warnings(forSubject text: String) -> [String] {
        let found: [Match] = matches(of: text)
        guard !found.contains(where: { $0.kind == .owner && $0.way == .name }) else { return [] }
        var warnings: [String] = found.filter { !$0.standing.hasEnded && $0.kind != .certificate && $0.kind != .client }
            .prefix(Self.suggestionsMax).map {
                "This text also identifies a credential that was not revoked. To revoke it, run `\(Remedy.revoke($0.id, kind: $0.kind).command)`."
            }
        let near: [String] = found.isEmpty ? nearMatches(of: text) : []
        if !near.isEmpty {
            warnings.append(
                "No stored credential has this subject. Did you mean \(near.map(ShellWord.quoted).joined(separator: " or "))?"
            )
        } else if text.hasPrefix("'") {
            warnings.append(
                "The subject begins with an apostrophe. If you copied it from CSV output, remove the apostrophe and revoke again."
            )
        }
        if text.unicodeScalars.contains("\u{FFFD}") {
            warnings.append(
                "The subject contains a replacement character (U+FFFD), so it probably matches no token. Enter it in UTF-8."
            )
        }
        return warnings
    }

    /// The ASCII letters and digits in lower case, or the whole text in lower case if it has none.
    private static func folded(_ text: some StringProtocol) -> [UInt8] {
        let bytes = Array(text.lowercased().utf8)
        let plain: [UInt8] = bytes.filter { (0x30...0x39).contains($0) || (0x61...0x7A).contains($0) }
        return plain.isEmpty ? bytes : plain
    }
}
