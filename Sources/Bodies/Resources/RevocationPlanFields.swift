import JOSE
import Tokens

package struct RevokeRequestFields: Fields {
    package static let secretsMax: Int = 10_000

    package let secrets = OptionalField(
        "secrets", .strings(max: Self.secretsMax, each: JWSCompact.bytesMax),
        "Instead of text: strings from a leak. Each one that is a secret of this cluster is revoked, and the others are ignored. For a private key, send its public key in PEM."
    )
    package let text = OptionalField(
        "text", .string(min: 1, max: JWSCompact.bytesMax),
        "Text that contains secrets, a certificate in PEM, a subject, or the name, ID, hash or fingerprint of a credential, a key or an issuer."
    )
    package let kind = OptionalField(
        "kind", .values(Match.Kind.self),
        "Match only this kind: \(Match.Kind.allCases.map(\.rawValue).joined(separator: ", ")).")
    package let unseen = Field(
        "unseen", .boolean,
        "Accept a token ID or a fingerprint of which the cluster has no record. With the kind owner, accept any subject.",
        absent: false)
    package let withDescendants = Field(
        "with_descendants", .boolean,
        "Also revoke everything that the credential issued, at any depth. Requires the admin scope.", absent: false)
    package let since = OptionalField(
        "since", .unixSeconds, "Unix seconds. Descendants that were issued earlier stay valid.")
    package let dryRun = Field(
        "dry_run", .boolean,
        "Return the plan and change nothing. The status is then 200 even if the text is unknown or ambiguous.",
        absent: false)
    package let reason = OptionalField("reason", .text, "The reason, for the audit log.")
    package let wait = Field(
        "wait", .wait, "everywhere (default), or committed to respond before every member enforces the revocation.",
        absent: "everywhere")

    package init() {}
}

package struct RevokeResultFields: Fields {
    package static let summary: String = "The plan or the result of revoking what a text identifies."

    package enum Outcome: String, Sendable, CaseIterable {
        case planned
        case noMatch = "no_match"
        case ambiguous, revoked, incomplete
    }

    package let outcome = Field(
        "outcome", .cases(Outcome.self),
        "revoked means that a check after the revocation found everything in the plan rejected. After incomplete, repeat the request."
    )
    package let matches = Field("matches", .objects(CredentialMatchFields.self))
    package let nearMatches = OptionalField("near_matches", .strings, "Similar identifiers, if nothing matches.")
    package let message = OptionalField("message", .string, "What to do, if the text is unknown or ambiguous.")
    package let warnings = OptionalField("warnings", .strings)
    package let stops = OptionalField(
        "stops", .objects(PlanEntryFields.self), "What the revocation ends. \(PlanEntryFields.limitText)")
    package let stopsCount = OptionalField("stops_count", .integer)
    package let remainder = Included<StillWorksFields>()
    package let index = OptionalField("index", .integer, "The log index of the revocation.")
    package let undoIDs = OptionalField("undo_ids", .strings, "The IDs of the new revocations that can be undone.")
    package let effect = Included<ChangeEffectFields>()
    package let ends = OptionalField("ends", .object(CredentialLossFields.self))
    package let descendantUndoIDs = OptionalField("descendant_undo_ids", .strings, Self.descendantUndoSummary)
    package let serialMatches = OptionalField(
        "serial_matches", .objects(SerialMatchFields.self),
        "If nothing matches: what the text would mean as a serial number.")
    package let unrevokedCount = OptionalField(
        "unrevoked_count", .integer,
        "The number of secrets that may still work: unknown ones and private keys in the input, and admin credentials that a leaked one issued. The warnings name them."
    )

    static let descendantUndoSummary: String =
        "The IDs in undo_ids that bring back only descendants. The others bring back the owner's own credentials, including a leaked one."

    package init() {}
}

package struct SerialMatchFields: Fields {
    package static let summary: String = "Something that the cluster knows about a serial number."

    package let summary = Field("summary", .string)
    package let owner = OptionalField("owner", .string, "A description of the trusted certificate that has the number.")
    package let fingerprint = OptionalField("fingerprint", .string, "The fingerprint of that certificate.")

    package init() {}
}

package struct CredentialMatchFields: Fields {
    package static let summary: String = "A credential or an owner that a text identifies."

    package let kind = Field("kind", .values(Match.Kind.self))
    package let id = Field("id", .string)
    package let name = Field("name", .string)
    package let subject = NullableField("subject", .string)
    package let matchedBy = Field("matched_by", .values(Match.Way.self))
    package let works = Field(
        "works", .boolean,
        "False if the credential was already revoked or expired. It is true for one that is disabled or suspended.")
    package let command = Field("command", .string, "The command that revokes exactly this match.")

    package init() {}
}

package struct PlanEntryFields: Fields {
    package static let summary: String = "A credential, a class of unnamed tokens, or another source of access."
    package static let listedMax: Int = 1_000
    static let limitText: String = "At most \(listedMax) entries are listed."

    package let kind = Field("kind", .string)
    package let id = NullableField("id", .string)
    package let summary = Field("summary", .string)
    package let command = NullableField(
        "command", .string, "The command that ends the access, or that shows what to review.")
    package let permanent = OptionalField(
        "permanent", .boolean, "True for an entry of stops that no undo brings back.")

    package init() {}
}

/// The access that remains after a revocation.
package struct StillWorksFields: Fields {
    package let stillWorks = OptionalField(
        "still_works", .objects(PlanEntryFields.self),
        "Related access that this request does not end. \(PlanEntryFields.limitText)")
    package let stillWorksCount = OptionalField("still_works_count", .integer)

    package init() {}
}

package struct SecretRotationRequestFields: Fields {
    package let since = Field(
        "since", .unixSeconds,
        "The earliest possible time of the theft, in Unix seconds. Later credentials and changes are listed for review."
    )
    package let dryRun = Field("dry_run", .boolean, "Return the plan and change nothing.", absent: false)

    package init() {}
}

package struct SecretRotationResultFields: Fields {
    package static let summary: String = "The plan or the result of replacing the cluster's secrets."

    package enum Outcome: String, Sendable, CaseIterable { case planned, rotated, incomplete }

    package let outcome = Field(
        "outcome", .cases(Outcome.self),
        "incomplete means that an old secret remains, or that the new ones were copied during the rotation. Repeat the request."
    )
    package let token = OptionalField("token", .string, "A new admin token. It is returned only once.")
    package let caCertificate = OptionalField("ca_certificate", .string, "The new cluster CA in PEM.")
    package let effectiveEverywhere = OptionalField("effective_everywhere", .boolean)
    package let members = OptionalField("members", .objects(MemberEffectFields.self))
    package let warnings = Field("warnings", .strings)
    package let stops = OptionalField(
        "stops", .objects(PlanEntryFields.self), "The secrets that are replaced. \(PlanEntryFields.limitText)")
    package let stopsCount = OptionalField("stops_count", .integer)
    package let remainder = Included<StillWorksFields>()

    package init() {}
}
