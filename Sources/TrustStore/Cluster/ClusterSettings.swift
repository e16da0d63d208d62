/// The values of the cluster-wide settings. They are replicated, so every member uses the same values. `ClusterSetting`
/// has their descriptions and bounds.
package struct ClusterSettings: Sendable, Equatable {
    package var nbfLeewaySeconds: Int64 = 5
    package var maxStalenessMilliseconds: Int64 = 5_000
    package var stalenessPolicy = StalenessPolicy.refuse
    package var joinTokenSeconds: Int64 = 10_800
    package var addTokenSeconds: Int64 = 86_400
    package var tokenSecondsDefault: Int64 = 3_600
    package var tokenSecondsMax: Int64 = 31_536_000
    package var apiKeySecondsMax: Int64 = 0
    package var keyRotationSeconds: Int64 = 7_776_000
    package var votersMax: Int64 = 3
    package var replaceAfterSeconds: Int64 = 600
    package var forgetAfterSeconds: Int64 = 0
    package var tokenAlgorithm = automatic
    package var apiAudience = audienceOptional
    /// Has no effect from feature level 9.
    package var clientAudiences: String = audienceOptional
    package var auditTokens = auditStored
    package var trackUse: Bool = true
    package var useReportSeconds: Int64 = 600
    package var renewAfterExpirySeconds: Int64 = 0

    package init() {}

    package static let automatic = "automatic"
    package static let audienceOptional = "optional"
    package static let audienceRequired = "required"
    package static let auditStored = "stored"
    package static let auditAll = "all"
    package static let maxStalenessRange: ClosedRange<Int64> = 1_000...600_000
}

/// What a member does when it cannot prove that its state is more recent than `max_staleness_milliseconds`.
package enum StalenessPolicy: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// The member rejects all credentials with `member_stale`, so a revocation takes effect on every member in time.
    case refuse
    /// The member keeps verifying tokens against its last known state, and adds a warning to each response. A
    /// revocation takes effect on a partitioned member only after it reconnects.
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
        // These fields are omitted at their defaults. Members at feature level 1 do not have them, and states are
        // compared byte for byte.
        visit("token_algorithm", &tokenAlgorithm, absent: Self.automatic)
        visit("forget_after_seconds", &forgetAfterSeconds, absent: 0)
        visit("api_audience", &apiAudience, absent: Self.audienceOptional)
        visit("audit_tokens", &auditTokens, absent: Self.auditStored)
        visit("track_use", &trackUse, absent: true)
        visit("use_report_seconds", &useReportSeconds, absent: 600)
        visit("client_audiences", &clientAudiences, absent: Self.audienceOptional)
        visit("renew_after_expiry_seconds", &renewAfterExpirySeconds, absent: 0)
        visit("api_key_seconds_max", &apiKeySecondsMax, absent: 0)
    }

    func checkWhole() throws(CommandRefusal) {
        // Check relative bounds last, because they depend on another setting being valid.
        let absolute: [ClusterSetting] = ClusterSetting.allCases.filter { !$0.bounds.isRelative }
        let relative: [ClusterSetting] = ClusterSetting.allCases.filter { $0.bounds.isRelative }
        for setting in absolute + relative {
            try setting.bounds.check(self[setting], "settings.\(setting.rawValue)", in: self)
        }
    }
}
