import Crypto
package import JOSE
import Notation

/// The strings in a log, a configuration file or a command line that could be secrets. Only a member can tell which of
/// them are.
///
/// Credence's own formats are found as substrings. An imported API key has no format, so every long word is a candidate
/// too. Both searches also run on what escapes, base64 and line wrapping hide. The time is linear in the text's size.
package struct LeakedText: Sendable {
    package static let bytesMax: Int = 4 << 20

    /// The possible secrets, sorted and without duplicates. None of them is a part of a private key.
    package let candidates: [String]
    /// The client certificates that the text compromises, in PEM. A certificate without its key is not a secret, so it
    /// is listed only if the text is a PEM file that has no readable key.
    package let certificates: [String]
    /// The public keys of the private keys in the text, in PEM.
    package let publicKeys: [String]
    /// Whether a private key is encrypted, damaged or in an unsupported format.
    package let hasUnreadableKey: Bool
    /// The claims of each JWT that is cut short, so that no member can verify it. Null if they are incomplete.
    package let cutJWTs: [JSON]
    /// False if the text has so many nested encodings that the search stopped early.
    package let isComplete: Bool
    /// Names the certificates that do not count as compromised, although the user may have meant them.
    package let skippedCertificatesWarning: String?

    /// How a certificate file begins: with its block, or with the text of `openssl x509 -text`, `openssl ca` or
    /// `openssl pkcs12`.
    private static let certificateFileOpenings: [String] = [
        "-----BEGIN", "Certificate:\n    Data:", "Certificate:\r\n    Data:", "Bag Attributes",
    ]
    /// The single lines that options of `openssl x509` and `openssl pkcs7` write before the block, in lower case.
    private static let certificateLineLabels: [String] = [
        "subject=", "issuer=", "serial=", "notbefore=", "notafter=", "sha1 fingerprint=", "sha256 fingerprint=",
    ]
    private static let certificateLinesBytesMax: Int = 8 << 10
    private static let namedCertificatesMax: Int = 5

    /// - Parameter bytes: What the text was decoded from. Joined logs can have several encodings, so these are searched too.
    package init(_ text: String, decodedFrom bytes: [UInt8] = []) {
        var inputs: [[UInt8]] = [Array(PlainText.visible(text).utf8)]
        // Without its zeros, ASCII in UTF-16 is plain ASCII, in either byte order and at any offset.
        if bytes.contains(0) || PlainText.hasUTF16Mark(bytes) {
            inputs += [bytes, bytes.filter { $0 != 0 }].filter { !inputs.contains($0) }
        }
        var search = LeakSearch(inputs)
        search.run()
        let words: [ArraySlice<UInt8>] = Self.words(search.words, besides: search.secrets).filter {
            !search.pem.isPartOfPrivateKey($0)
        }
        candidates = search.secrets.union(words).map { String(decoding: $0, as: UTF8.self) }.sorted()
        certificates = search.pem.compromisedCertificates(isPEMFile: Self.isCertificateFile(text))
        skippedCertificatesWarning = Self.warning(about: search.pem.certificates(besides: Set(certificates)))
        publicKeys = search.pem.publicKeys
        hasUnreadableKey = search.pem.hasUnreadableKey
        cutJWTs = search.cutJWTs.map { signed in
            let payload: ArraySlice<UInt8> = signed.drop { $0 != UInt8(ascii: ".") }.dropFirst()
            return (try? JSON(parsing: EmbeddedBase64.decode(payload))) ?? .null
        }
        isComplete = search.isComplete
    }

    /// Removes the other occurrences of each whole API key. Candidates are sent in batches, and another batch would match
    /// the key again, or report it as cut short.
    private static func words(_ words: Set<ArraySlice<UInt8>>, besides secrets: Set<ArraySlice<UInt8>>)
        -> [ArraySlice<UInt8>]
    {
        let keys: [ArraySlice<UInt8>] = secrets.filter(APIKeyText.isWellFormed)
        let tails = Set<ArraySlice<UInt8>>(keys.map { $0.suffix(APIKeyText.tailCount) })
        let starts = Set<ArraySlice<UInt8>>(keys.compactMap { APIKeyFragment.all(in: $0).last?.start })
        return words.subtracting(tails).flatMap { (word) -> [ArraySlice<UInt8>] in
            let fragments: [APIKeyFragment] = keys.isEmpty ? [] : APIKeyFragment.all(in: word)
            let others: [APIKeyFragment] = fragments.filter { !starts.contains($0.start) }
            return others.count == fragments.count ? [word] : others.map(\.text)
        }
    }

    private static func warning(about skipped: [Certificate]) -> String? {
        guard !skipped.isEmpty else { return nil }
        let names: [String] = skipped.prefix(namedCertificatesMax).map {
            "\"\(PrintableText.of($0.subjectCommonName ?? $0.fingerprint))\""
                + ($0.isAuthority ? " (marked as a CA)" : "")
        }
        let more: String = skipped.count > names.count ? " and \(skipped.count - names.count) more" : ""
        return "A certificate is not a secret, so these were skipped: \(names.joined(separator: ", "))\(more). "
            + "To revoke one, save it alone to a file and run `credence revoke FILE`."
    }

    private static func isCertificateFile(_ text: String) -> Bool {
        if certificateFileOpenings.contains(where: { text.utf8.starts(with: $0.utf8) }) { return true }
        let lines = String(decoding: text.utf8.prefix(certificateLinesBytesMax), as: UTF8.self)
            .split(whereSeparator: \.isNewline)
        let firstOther: Substring? = lines.first { !certificateLineLabels.contains(where: $0.lowercased().hasPrefix) }
        return firstOther?.hasPrefix("-----BEGIN") == true
    }

    package var hasPEM: Bool { !certificates.isEmpty || !publicKeys.isEmpty }

    /// Everything that a member should look up. Keys and certificates come first, so that one request has them all.
    package var all: [String] { certificates + publicKeys + candidates }
}
