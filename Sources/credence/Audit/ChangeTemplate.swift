import Console
import JOSE

/// The sentence for each kind of audit log entry, from the console's `change-sentences.js`.
enum ChangeTemplate {
    /// Returns nil for a kind that only a newer version knows.
    static func of(kind: String, summary: JSONObject) -> String? {
        switch kind {
        case "revoke": revocation(with: summary) ?? "revoked credentials"
        case "record_token" where summary["last_four"] != nil: "created API key {token_id} for {subject}"
        case "edit_api_keys" where summary["token_id"] != nil: "edited API key {token_id} of {subject}"
        case "put_role" where summary["role_id"] != nil: "created role {name}"
        default: sentences?["kinds"]?[kind]?.stringValue
        }
    }

    private static let sentences: JSON? = {
        let source: String = ConsoleFile.all.first { $0.name == "change-sentences.js" }?.text ?? ""
        return source.split(separator: "`").dropFirst().first.flatMap { try? JSON(parsing: String($0)) }
    }()

    private static func revocation(with summary: JSONObject) -> String? {
        sentences?["revocations"]?.objectValue?.members.first { summary[$0.name] != nil }?.value.stringValue
    }
}
