import JOSE
import Tokens
import TrustStore

/// The body of `POST /1.0/revoke`.
struct RevokeRequest: Sendable {
    let text: String
    let kind: Match.Kind?
    let acceptsUnseen: Bool
    let withDescendants: Bool
    let since: Int64
    let isDryRun: Bool
    let reason: String?
    let waitsEverywhere: Bool

    private static let kindNames: String = Match.Kind.allCases.map(\.rawValue).joined(separator: ", ")

    static let fields: [EndpointDocument.Field] = [
        .required(
            "text", .string,
            "A token, a client secret, a subject, or the name, ID or fingerprint of a credential, a key or an issuer."),
        .optional("kind", .string, "Match only this kind: \(kindNames)."),
        .optional(
            "unseen", .boolean,
            "Accept a token ID or a fingerprint of which the cluster has no record. With the kind owner, accept any subject."
        ),
        .optional(
            "with_descendants", .boolean,
            "Also revoke everything that the credential issued, at any depth. Requires the admin scope."),
        .optional("since", .integer, "Unix seconds. Descendants that were issued earlier stay valid."),
        .optional(
            "dry_run", .boolean,
            "Return the plan and change nothing. The status is then 200 even if the text is unknown or ambiguous."),
        .optional("reason", .string, "The reason, for the audit log."),
        .optional(
            "wait", .string,
            "everywhere (default), or committed to respond before every member enforces the revocation."),
    ]

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        text = try reader.string("text", min: 1, max: JWSCompact.bytesMax)
        let kindName: String? = try reader.optionalString("kind")
        kind = kindName.flatMap(Match.Kind.init(rawValue:))
        guard kindName == nil || kind != nil else { throw reader.error("kind", "must be one of \(Self.kindNames)") }
        acceptsUnseen = try reader.optionalBool("unseen") ?? false
        withDescendants = try reader.optionalBool("with_descendants") ?? false
        let given: Int64? = try reader.optionalInteger("since", in: 0...(StateLimits.timeMillisecondsMax / 1_000))
        guard given == nil || withDescendants else { throw reader.error("since", "requires with_descendants") }
        since = given ?? 0
        isDryRun = try reader.optionalBool("dry_run") ?? false
        reason = try reader.optionalString("reason", min: 1, max: StateLimits.textBytesMax)
        waitsEverywhere = try Self.waitsEverywhere(&reader) ?? true
    }

    /// Reads the field `wait`. Returns nil if it is absent.
    static func waitsEverywhere(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> Bool? {
        switch try reader.optionalString("wait") {
        case nil: nil
        case "committed": false
        case "everywhere": true
        default: throw reader.error("wait", "must be committed or everywhere")
        }
    }
}
