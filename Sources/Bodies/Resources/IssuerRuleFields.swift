package import JOSE
import TrustStore

package struct IssuerRuleFields: Fields {
    package static let summary: String = "A rule that grants scopes to an issuer's tokens."

    package let name = Field("name", .string)
    package let match = Field("match", .map(.strings), "The patterns for each claim.")
    package let scopes = Field("scopes", .strings)
    package let projects = Field("projects", .strings)
    /// Selects how the conditions are read. Version 2 also finds claim names that contain slashes, and compares `scope`
    /// and `scp` word by word.
    package let version = Field("version", .integer, absent: 1)
    package let audiences = OptionalField("audiences", .strings, "Patterns for the audiences of an exchange.")

    package init() {}
}

package struct NewIssuerRuleFields: Fields {
    package let name = Field(
        "name",
        .string(max: StateLimits.textBytesMax).checked {
            $0.isEmpty || IssuerName.isValid($0.lowercased()) ? nil : IssuerName.rule
        }, "Name of the rule, used to remove it. Default: a number.", absent: "")
    package let match = Field(
        "match", .anyObject(otherwise: "must be an object that maps claim names to required values"),
        "Required value of each claim: a string, or an array of alternatives. * matches any characters except /, and ** matches any characters. Write a nested claim as outer/inner. The claims scope and scp are compared word by word."
    )
    package let scopes = Field("scopes", .scopeNames, "Scopes granted to matching tokens.")
    package let projects = Field("projects", .projects, "Projects to which matching tokens are restricted.", absent: [])
    package let audiences = Field(
        "audiences", .patterns,
        "Patterns for the audiences for which a matching token can be exchanged, or @cluster for the API. Required with the scopes read, write and sign.",
        absent: [])

    package init() {}
}

/// An element of `rules` in `IssuerChangeFields`.
package struct ListedIssuerRuleFields: Fields {
    package let rule = Included<NewIssuerRuleFields>()
    package let version = Field("version", .integer(1...IssuerRule.newestVersion), absent: IssuerRule.newestVersion)

    package init() {}
}

package struct CreatedIssuerRuleFields: Fields {
    package static let summary: String = "A rule that was added to an issuer."

    package let name = Field("name", .string)
    package let version = Field("version", .integer, absent: 1)

    package init() {}
}

package struct IssuerTestRequestFields: Fields {
    package let token = Field("token", .string(max: JWSCompact.bytesMax), "Sample token. It may be expired.")
    package let rule = OptionalField(
        "rule", .object(NewIssuerRuleFields.self), "A rule to test as if it were added, in the form for adding a rule.")

    package init() {}
}

package struct IssuerTestResultFields: Fields {
    package static let summary: String = "How an issuer's rules treat a sample token."

    package let issuerMatches = Field("issuer_matches", .boolean)
    package let audienceMatches = Field("audience_matches", .boolean)
    package let subject = NullableField("subject", .string)
    package let rules = Field("rules", .objects(IssuerRuleResultFields.self))
    package let scopes = Field("scopes", .strings)
    package let projects = Field("projects", .strings)

    package init() {}
}

package struct IssuerRuleResultFields: Fields {
    package static let summary: String = "Whether a sample token matches a rule."

    package let name = Field("name", .string)
    package let version = Field("version", .integer)
    package let matches = Field("matches", .boolean)
    package let conditions = Field("conditions", .objects(IssuerConditionResultFields.self))

    package init() {}
}

package struct IssuerConditionResultFields: Fields {
    package static let summary: String = "Whether a sample token meets one condition of a rule."

    package let claim = Field("claim", .string)
    package let patterns = Field("patterns", .strings)
    package let values = Field("values", .strings)
    package let matches = Field("matches", .boolean)

    package init() {}
}
