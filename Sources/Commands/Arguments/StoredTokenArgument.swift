import Bodies
import HTTP
import Intake
import JOSE
import Tokens
import TrustStore

/// Finds the one stored token that an argument identifies: by its name, its ID, its hash, or the token itself.
enum StoredTokenArgument {
    static let help: String = "Name, ID or hash of the token, the token itself, or - to read it from standard input."

    /// The most tokens that the error for an ambiguous name lists.
    private static let choicesMax: Int = 20

    static func require(_ argument: String, _ remote: Remote) async throws(CommandFailure) -> Body<TokenFields> {
        guard let token: Body<TokenFields> = try await find(try TokenArgument.read(argument), remote) else {
            throw .notFound("no stored token has this name or ID; see `credence token list`")
        }
        return token
    }

    /// Proxies log URLs, so a secret is looked up by its ID or its hash before the text is sent as a name.
    private static func find(_ text: String, _ remote: Remote) async throws(CommandFailure) -> Body<TokenFields>? {
        if let claims: JSON = TokenArgument.claims(text) {
            guard let id: String = claims["jti"]?.stringValue else { return nil }
            return try await token(withID: id, remote)
        }
        let pastedKey: String? = APIKeyText.all(in: text).first
        // An imported key has no format, so any long text can be one.
        for hash in APIKeyHash.candidates(ofSecret: pastedKey ?? text) {
            guard let key: Body<TokenFields> = try await key(withHash: hash, remote) else { continue }
            try requireValid(pastedKey ?? text, of: key)
            return key
        }
        guard pastedKey == nil else { return nil }
        if let token: Body<TokenFields> = try await token(withNameOrID: text, remote) { return token }
        let id: String = TokenIDText.unwrapped(text)
        if let hash: APIKeyHash = APIKeyHash.parsing(id)?.hash { return try await key(withHash: hash, remote) }
        return id == text ? nil : try await token(withID: id, remote)
    }

    /// The error for a name that several tokens have.
    private static func ambiguity(_ choices: [(id: String, subject: String?)]) -> CommandFailure {
        let list: [String] = choices.prefix(choicesMax).map { choice in
            choice.subject.map { "\(choice.id) (subject \(Table.printable($0)))" } ?? choice.id
        }
        return .refused(
            "\(choices.count) tokens have this name; pass one of these IDs: \(list.joined(separator: ", "))")
    }

    private static func token(withNameOrID text: String, _ remote: Remote) async throws(CommandFailure) -> Body<
        TokenFields
    >? {
        let tokens: [Body<TokenFields>] = try await ExistingResources(remote: remote).tokens(withNameOrID: text)
        if let token: Body<TokenFields> = tokens.first(where: { $0.id == text }) { return token }
        let named: [Body<TokenFields>] = tokens.filter { $0.name == text }
        guard named.count <= 1 else { throw ambiguity(named.map { ($0.id, $0.subject) }) }
        return named.first
    }

    private static func token(withID id: String, _ remote: Remote) async throws(CommandFailure) -> Body<TokenFields>? {
        try await ExistingResources(remote: remote).tokens(withNameOrID: id).first { $0.id == id }
    }

    /// Anyone who rotates or disables a key by a leaked secret that no longer works would lock out its owner for nothing.
    private static func requireValid(_ secret: String, of token: Body<TokenFields>) throws(CommandFailure) {
        // An imported key has no prefix until its first rotation, and may have no last four characters.
        guard token.key.prefix != nil else { return }
        let endings: [String?] = [token.key.lastFour] + (token.key.previousSecrets ?? []).map(\.lastFour)
        guard !endings.contains(where: { secret.hasSuffix($0 ?? "") }) else { return }
        throw .refused(
            "a rotation has replaced this secret, so it no longer works; to select its key anyway, pass the ID \(Table.printable(token.id))"
        )
    }

    /// A token that merely has the hash as its name is not the key.
    private static func key(withHash hash: APIKeyHash, _ remote: Remote) async throws(CommandFailure) -> Body<
        TokenFields
    >? {
        try await ExistingResources(remote: remote).tokens(withNameOrID: hash.hexadecimal).first {
            $0.key.apiKey == true && $0.name != hash.hexadecimal
        }
    }
}
