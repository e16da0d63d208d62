import HashTreeCollections
import JOSE
import TrustStore

/// The fields that describe the last use of a credential, wherever a response contains one.
enum LastUseFields {
    static let properties: [Schema.Property] = [
        .optional(
            "last_used_on", .nullable(.string),
            "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        ),
        .optional(
            "use_tracked_since", .nullable(.string),
            "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        ),
    ]

    static let clientProperties: [Schema.Property] =
        properties + [
            .optional(
                "previous_secret_last_used_on", .nullable(.string),
                "The UTC day on which an OAuth client's previous secret was last used.")
        ]

    /// - Parameter use: nil if the cluster does not track use.
    static func add(_ use: LastUse?, to object: inout JSONObject) {
        object["last_used_on"] = json(use?.day)
        object["use_tracked_since"] = json(use?.trackedSince)
    }

    static func add(ofClient use: LastUse?, to object: inout JSONObject) {
        add(use, to: &object)
        object["previous_secret_last_used_on"] = json(use?.previousSecretDay)
    }

    /// For an item of a list with several kinds of items. Other kinds than the three tracked ones get no fields.
    static func add(ofKind kind: String, id: String, in state: TrustState, to object: inout JSONObject) {
        let tracking: UseTracking? = UseTracking(state)
        switch kind {
        case "token": add(state.namedTokens[id].flatMap { tracking?.lastUse(of: $0) }, to: &object)
        case "certificate": add(state.certificates[id].flatMap { tracking?.lastUse(of: $0) }, to: &object)
        case "client": add(ofClient: state.oauthClients[id].flatMap { tracking?.lastUse(of: $0) }, to: &object)
        default: break
        }
    }

    private static func json(_ day: UTCDay?) -> JSON { day.map { .string($0.description) } ?? .null }
}
