import JOSE
import TrustStore

/// The limits in the body of a request that creates or updates a role. An absent field is nil.
struct RoleBody: Sendable {
    /// Has no name until the route gives it one.
    private(set) var change: PutRole = PutRole(name: "")

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        if let names: [String] = try reader.optionalStrings("allow") {
            change.allow = names.compactMap(RolePermission.init(rawValue:))
            guard change.allow?.count == names.count else {
                throw reader.error("allow", "must contain only these permissions: \(RolePermission.namesText)")
            }
        }
        change.subjects = try reader.optionalStrings("subjects", max: RoleLimits.patternsMax)
        change.scopes = try reader.optionalStrings("scopes", max: RoleLimits.patternsMax)
        change.audiences = try reader.optionalStrings("audiences", max: RoleLimits.patternsMax)
        change.projects = try reader.optionalStrings("projects", max: RoleLimits.patternsMax)
        change.secondsMax = try reader.optionalInteger("expires_in_max", in: 0...StateLimits.secondsMax)
    }

    static func creation(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> RoleBody {
        let name: String = try reader.string("name")
        var body: RoleBody = try RoleBody(&reader)
        guard body.change.allow != nil else { throw reader.error("allow", "is required") }
        body.change.name = name
        return body
    }

    static func fields(requiringAllow: Bool) -> [EndpointDocument.Field] {
        [
            EndpointDocument.Field(
                name: "allow", kind: .strings, isRequired: requiringAllow,
                summary: "Permissions of the role: \(RolePermission.namesText)."),
            .optional(
                "subjects", .strings,
                "Patterns for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Required for tokens, certificates and revoke."
            ),
            .optional(
                "scopes", .strings,
                "Patterns for the scopes of tokens. A wildcard must follow text and a colon, as in shop:*."),
            .optional("audiences", .strings, "Patterns for the audiences of tokens. Required for tokens."),
            .optional("projects", .strings, "Patterns for the projects of certificates."),
            .optional(
                "expires_in_max", .integer,
                "Longest lifetime of a token or certificate, in seconds. With 0, only the cluster's limits apply."),
        ]
    }
}
