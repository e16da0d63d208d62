import Intake
import TrustStore

/// Reads the token IDs that a user wants to revoke, and rejects text that cannot identify a token.
///
/// `anyFormat` is the flag `--any-format`, for tokens that were signed elsewhere. It accepts any single word as an ID,
/// except a whole token or an API key.
enum TokenIDList {
    /// A line with a whole token is shorter, and gets a more specific error.
    static let lineCharactersMax: Int = 65_536
    /// One character away from the 22 or 43 characters of a standard ID.
    private static let miscopiedLengths: Set<Int> = [21, 23, 42, 44]
    /// A word of this length in a comment may be an ID.
    private static let idLikeCharactersMin: Int = 20
    private static let columnNames: Set<String> = ["id", "ids", "jti", "jtis", "tokenid", "tokenids", "xauthtokenid"]

    /// Returns the distinct IDs of a file with one ID per line.
    ///
    /// Empty lines, comments, Markdown rules and code fences, and a column name before the first ID are skipped.
    static func ids(in text: String, file: String, anyFormat: Bool) throws(CommandFailure) -> [String] {
        var ids: [String] = []
        var seen: Set<String> = []
        for (offset, line) in lines(of: text).enumerated() where !line.isEmpty {
            guard line.utf8.count <= lineCharactersMax || line.count <= lineCharactersMax else {
                throw .usage(
                    "line \(offset + 1) of \(file) is longer than \(lineCharactersMax) characters. Put each ID on its own line. No token was revoked."
                )
            }
            let id = TokenIDText.unwrapped(String(line))
            if !TokenIDText.isStandard(id) {
                if isLayout(line, anyFormat: anyFormat) { continue }
                if ids.isEmpty, isColumnName(id) { continue }
                if let flaw = flaw(of: id, anyFormat: anyFormat) {
                    throw .usage("line \(offset + 1) of \(file) \(flaw) No token was revoked.")
                }
            }
            if seen.insert(id).inserted { ids.append(id) }
        }
        return ids
    }

    /// Produces lines on demand, because an array of them could be 32 times as large as the file. A line that is too long
    /// is cut one character after the limit.
    private static func lines(of text: String) -> some Sequence<Substring> {
        sequence(state: text[...]) { rest -> Substring? in
            guard !rest.isEmpty else { return nil }
            var count = 0
            let line = rest.prefix { character in
                defer { count += 1 }
                return count <= lineCharactersMax && !character.isNewline
            }
            rest = rest[line.endIndex...].dropFirst()
            return line
        }
    }

    /// Returns why the text is not an ID, or nil if it is acceptable. The description never repeats the text, which may
    /// be a secret.
    private static func flaw(of id: String, anyFormat: Bool) -> String? {
        if TokenIDText.isStandard(id) || APIKeyHash.parsing(id) != nil { return nil }
        if id.contains("eyJ"), TokenArgument.looksLikeToken(id) {
            return "contains a whole token. Pass its ID, or revoke it with `credence revoke`."
        }
        if !APIKeyText.all(in: id).isEmpty {
            return "contains an API key. Pass its ID, or revoke it with `credence revoke`."
        }
        let visibleASCII = UInt8(ascii: "!")...UInt8(ascii: "~")
        let isOneWord = !id.isEmpty && id.utf8.allSatisfy { visibleASCII.contains($0) && !",;|".utf8.contains($0) }
        if !isOneWord || TokenIDText.hasSurroundingText(id) {
            return "is not a single token ID. Remove titles, other columns and any other text."
        }
        guard !anyFormat, !isLikelyForeignID(id) else { return nil }
        return "is not a token ID that Credence assigns (22 or 43 base64url characters). "
            + "`credence token verify` shows the token_id of a token. "
            + "For the jti of a token that was signed elsewhere with an imported key, add --any-format."
    }

    /// Other systems use UUIDs, counters and similar IDs, which scripts revoke without a flag. A word without digits is
    /// more likely a title, and a text that is one character away from a standard length is more likely a copying error.
    private static func isLikelyForeignID(_ id: String) -> Bool {
        guard id.contains(where: \.isNumber), !miscopiedLengths.contains(id.utf8.count) else { return false }
        // Markup that could not be removed stays at the edges.
        let hasPlainEdges = [id.first, id.last].allSatisfy { $0?.isLetter == true || $0?.isNumber == true }
        let hasMarkup = id.contains { "\"'`*()".contains($0) }
        return hasPlainEdges && !hasMarkup
    }

    /// Whether the line is blank, a rule, a code fence, a comment or a heading. With `anyFormat`, comments and headings
    /// do not count.
    private static func isLayout(_ line: Substring, anyFormat: Bool) -> Bool {
        let text = PlainText.trimmed(PlainText.visible(String(line)))
        if text.allSatisfy({ $0.isWhitespace || "-=+|:,;\"`[]".contains($0) }) { return true }
        let isComment = text.drop { $0 == "#" }.first == " "
        guard isComment, !anyFormat else { return false }
        // A comment or heading that contains an ID is rejected, because the user may expect that ID to be revoked.
        let words = text.split { !($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
        return !words.contains { $0.count >= idLikeCharactersMin }
    }

    private static func isColumnName(_ text: String) -> Bool {
        columnNames.contains(text.lowercased().filter { !" -_".contains($0) })
    }
}
