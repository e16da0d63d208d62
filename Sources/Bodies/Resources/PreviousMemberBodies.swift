import TrustStore

package struct PreviousMembersRequestFields: Fields {
    package let names = OptionalField(
        "names", .strings(max: StateLimits.removedMembersMax, each: 256),
        "Default: all previous members, except permanent verifiers that may be running.")
    package let discardRevocations = Field(
        "discard_revocations", .boolean,
        "Let verifiers join again even if they have revocations that this cluster lacks.", absent: false)

    package init() {}
}

package struct PreviousMembersFields: Fields {
    package static let summary: String = "The previous members that were declared gone."

    package let names = Field("names", .strings)
    package let remaining = OptionalField(
        "remaining", .strings,
        "Permanent verifiers that did not report within 10 seconds, and must be declared by name.")

    package init() {}
}
