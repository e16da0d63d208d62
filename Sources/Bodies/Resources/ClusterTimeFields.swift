package struct ClusterTimeFields: Fields {
    package static let summary: String = "The times that a client needs to filter lists by age."

    package let time = NullableField("time", .time, "The cluster's time. Null if this member cannot determine it.")
    package let members = Field("members", .objects(MemberUseReportFields.self))

    package init() {}
}

package struct MemberUseReportFields: Fields {
    package static let summary: String = "When a member last reported the use of credentials to a leader."

    package let name = Field("name", .string)
    package let useReportedAt = NullableField("use_reported_at", .time)

    package init() {}
}
