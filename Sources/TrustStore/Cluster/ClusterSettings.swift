/// What an operator may tune for the whole cluster; replicated, so every member obeys the same values. What each is for, and its
/// bounds, stand with `ClusterSetting`.
package struct ClusterSettings: Sendable, Equatable {
    package var nbfLeewaySeconds: Int64 = 5
    package var maxStalenessMilliseconds: Int64 = 5_000
    package var stalenessPolicy = StalenessPolicy.refuse
    package var joinTokenSeconds: Int64 = 10_800
    package var addTokenSeconds: Int64 = 0
    package var tokenSecondsDefault: Int64 = 3_600
    package var tokenSecondsMax: Int64 = 31_536_000
    package var keyRotationSeconds: Int64 = 7_776_000
    package var votersMax: Int64 = 3
    package var replaceAfterSeconds: Int64 = 600
    package var forgetAfterSeconds: Int64 = 0
    package var tokenAlgorithm = automatic
    package var apiAudience = audienceOptional
    package var auditTokens = auditStored
    package var trackUse: Bool = true
    package var useReportSeconds: Int64 = 600

    package init() {}

    package static let automatic = "automatic"
    package static let audienceOptional = "optional"
    package static let audienceRequired = "required"
    package static let auditStored = "stored"
    package static let auditAll = "all"
    package static let maxStalenessRange: ClosedRange<Int64> = 1_000...600_000
}

/// What a member does that cannot prove that its knowledge is younger than `max_staleness`.
package enum StalenessPolicy: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// It answers `member_stale` and accepts nothing: a revocation takes effect in time, everywhere.
    case refuse
    /// It goes on accepting others' tokens from what it knew last, and says so in each answer. A revocation then takes
    /// effect on a member that is cut off only when it is connected again.
    case serve
}

extension ClusterSettings: Record {
    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("nbf_leeway_seconds", &nbfLeewaySeconds)
        visit("max_staleness_milliseconds", &maxStalenessMilliseconds)
        visit("staleness_policy", &stalenessPolicy)
        visit("join_token_seconds", &joinTokenSeconds)
        visit("add_token_seconds", &addTokenSeconds)
        visit("token_seconds_default", &tokenSecondsDefault)
        visit("token_seconds_max", &tokenSecondsMax)
        visit("key_rotation_seconds", &keyRotationSeconds)
        visit("voters_max", &votersMax)
        visit("replace_after_seconds", &replaceAfterSeconds)
        // Members of the first version have no such member in their record, and states are compared by their bytes.
        visit("token_algorithm", &tokenAlgorithm, absent: Self.automatic)
        visit("forget_after_seconds", &forgetAfterSeconds, absent: 0)
        visit("api_audience", &apiAudience, absent: Self.audienceOptional)
        visit("audit_tokens", &auditTokens, absent: Self.auditStored)
        visit("track_use", &trackUse, absent: true)
        visit("use_report_seconds", &useReportSeconds, absent: 600)
    }

    func checkWhole() throws(CommandRefusal) {
        // A bound that is another setting is worth something only once that one was looked at.
        let isRelative = { (setting: ClusterSetting) in if case .upTo = setting.bounds { true } else { false } }
        for setting in ClusterSetting.allCases.filter({ !isRelative($0) }) + ClusterSetting.allCases.filter(isRelative)
        {
            try setting.bounds.check(self[setting], "settings.\(setting.rawValue)", in: self)
        }
    }
}
