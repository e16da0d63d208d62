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
            guard name != text else { return false }
            // A subject is also compared without the prefix of its issuer.
            let forms: [Substring] = [name[...], name.drop { $0 != ":" }]
            return forms.contains { Self.isSimilar(Self.folded($0), to: wanted) }
        }
        func near(_ names: [String]) -> [String] {
            Set(names).filter(isNear).sorted { ($0.utf8.count, $0) < ($1.utf8.count, $1) }
        }
        let tokens = view.state.tokensByCreation(newestFirst: true).prefix(Self.comparedTokensMax).lazy.filter {
            isVisible($0.subject) && [$0.subject, $0.name, $0.id].contains(where: isNear)
        }
        let credentials: [StoredItem] =
            allItems.filter { !$0.kind.isShared && !$0.isDeleted } + tokens.prefix(Self.namesakesMax).map(view.item)

        var ownerNames: [String] = credentials.flatMap { [$0.owner] + Identifier.names(ofID: $0.id, in: view.state) }
        // Only a caller without limiting roles may see issuers.
        if roles == nil { ownerNames += view.state.issuers.keys }
        var suggestions: [String] = near(ownerNames)
        // A token's name reaches only that token, so it is suggested only if no owner is similar.
        if suggestions.isEmpty { suggestions = near(credentials.map(\.name) + credentials.map(\.id)) }
        return Array(suggestions.prefix(Self.suggestionsMax))
    }

    /// Both arguments are folded.
    private static func isSimilar(_ name: [UInt8], to wanted: [UInt8]) -> Bool {
        guard !name.isEmpty else { return false }
        return name == wanted || (wanted.count >= prefixLengthMin && name.starts(with: wanted))
    }

    /// What to do when the text matches nothing.
    ///
    /// - Returns: `serial` has the findings that the advice includes.
    package func advice(forUnmatched text: String, kind: Match.Kind? = nil) -> (text: String, serial: [SerialFinding]) {
        if let advice: String = advice(forRecognized: text, kind: kind) { return (advice, []) }
        let serial: [SerialFinding] = findings(forSerial: text)
        return ((serial.map(\.advice) + [advice(forName: Identifier(text))]).joined(separator: " "), serial)
    }

    private func advice(forRecognized text: String, kind: Match.Kind?) -> String? {
        if view.revocation(ofDeletedSecret: PlainText.trimmed(text)) != nil {
            return
                "This secret belonged to an API key, and is revoked already. `credence token explain` has the details."
        }
        if let advice: String = advice(forRepeated: text, kind: kind) { return advice }
        guard Identifier(text).fingerprint != nil else { return nil }
        return
            "If a trusted CA issued this certificate, add --unseen. For a certificate that was renewed many times, use its name."
    }

    private func advice(forName identifier: Identifier) -> String {
        if TokenIDText.isStandard(identifier.id) { return "If this is the ID of an unnamed token, add --unseen." }
        if PastedToken.isWhole(in: identifier.text) {
            return "Run `credence token explain` to see why this token is not recognized."
        }
        if let advice: String = PersonAddress(identifier.text, in: view.state).adviceIfUnknown { return advice }
        let subject: String = view.state.issuers.isEmpty ? "SUBJECT" : "[ISSUER:]SUBJECT"
        var advice =
            "For a subject that has only unnamed tokens, use `credence revoke --kind owner --unseen \(subject)`."
        if !view.state.authorities.isEmpty {
            advice += " For a certificate that a trusted CA issued, use its fingerprint."
        }
        return advice
    }

    /// Warnings for a request that takes the text literally as a subject or an owner.
    package func warnings(forSubject text: String) -> [String] {
        let found: [Match] = matches(of: text)
        // The text is the exact name of a known owner, so taking it literally needs no warning.
        guard !found.contains(where: { $0.kind == .owner && $0.way == .name }) else { return [] }
        let unaffected: [Match] = found.filter {
            !$0.standing.hasEnded && $0.kind != .certificate && $0.kind != .client
        }
        var warnings: [String] = unaffected.prefix(Self.suggestionsMax).map {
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
        let digits: ClosedRange<UInt8> = UInt8(ascii: "0")...UInt8(ascii: "9")
        let letters: ClosedRange<UInt8> = UInt8(ascii: "a")...UInt8(ascii: "z")
        let plain: [UInt8] = bytes.filter { digits.contains($0) || letters.contains($0) }
        return plain.isEmpty ? bytes : plain
    }
}
