import TrustStore

package struct PreviousMembersRequestFields: Fields {
    package let names = OptionalField(
        "names", .strings(max: StateLimits.removedMembersMax, each: 256),
        "Default: all previous members, except verifiers that may accept tokens without a cluster.")
    package let discardRevocations = Field(
        "discard_revocations", .boolean,
        "Let verifiers join again even if they have revocations that this cluster lacks.", absent: false)

    package init() {}
}

package struct PreviousMembersFields: Fields {
    package static let summary: String = "The previous members that were declared gone."

    package let names = Field("names", .strings)
    package let remaining = OptionalField(
        "remaining", .strings, "Verifiers that may accept tokens without a cluster, and must be declared by name.")

    package init() {}
}
