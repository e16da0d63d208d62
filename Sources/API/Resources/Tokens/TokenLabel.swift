import HashTreeCollections
import JOSE
import TrustStore

/// The name and subject of a stored token, for responses that would otherwise show only its ID.
enum TokenLabel {
    static let properties: [Schema.Property] = [
        .optional("token_name", .string, "The name of the token, if it is stored."),
        .optional("token_subject", .string, "The subject of the token, if it is stored."),
    ]

    static func add(of id: String?, in state: TrustState, to object: inout JSONObject) {
        guard let id, let token = state.namedTokens[id] else { return }
        object["token_name"] = .string(token.name)
        object["token_subject"] = .string(token.subject)
    }
}
