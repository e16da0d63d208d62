package import JOSE

/// A cluster-wide setting. The raw value is its name in the API and on the command line. This type holds the setting's
/// metadata, and `ClusterSettings` holds its value and default.
package enum ClusterSetting: String, Sendable, Hashable, CaseIterable {
    case nbfLeewaySeconds = "nbf_leeway_seconds"
    case maxStalenessMilliseconds = "max_staleness_milliseconds"
    case stalenessPolicy = "staleness_policy"
    case joinTokenSeconds = "join_token_seconds"
    case addTokenSeconds = "add_token_seconds"
    case tokenSecondsDefault = "token_seconds_default"
    case tokenSecondsMax = "token_seconds_max"
    case apiKeySecondsMax = "api_key_seconds_max"
    case keyRotationSeconds = "key_rotation_seconds"
    case votersMax = "voters_max"
    case replaceAfterSeconds = "replace_after_seconds"
    case forgetAfterSeconds = "forget_after_seconds"
    case tokenAlgorithm = "token_algorithm"
    case apiAudience = "api_audience"
    /// Only older log entries set it.
    case clientAudiences = "client_audiences"
    case auditTokens = "audit_tokens"
    case trackUse = "track_use"
    case useReportSeconds = "use_report_seconds"
    case renewAfterExpirySeconds = "renew_after_expiry_seconds"
    /// Stored in `ClusterRecord` and not in `ClusterSettings`, because each cluster gets its own value at bootstrap.
    case issuer

    /// The settings that users can read and change.
    package static let current: [ClusterSetting] = allCases.filter { $0 != .clientAudiences }

    // Durations in seconds.
    private static let hour: Int64 = 3_600
    private static let day: Int64 = 86_400

    /// A description for users, without a trailing period.
    package var summary: String {
        switch self {
        case .nbfLeewaySeconds:
            "Clock skew allowed when checking a token's nbf (not before) claim"
        case .maxStalenessMilliseconds:
            "Maximum age of a member's state when it accepts a token, and therefore the maximum delay before a revocation takes effect"
        case .stalenessPolicy:
            "What a member does when its state is older than the staleness limit: refuse (reject tokens) or serve (respond with a warning)"
        case .joinTokenSeconds:
            "Lifetime of a join token"
        case .addTokenSeconds:
            "Lifetime of an enrollment token; 0 means valid until used or revoked"
        case .tokenSecondsDefault:
            "Default lifetime of a token"
        case .tokenSecondsMax:
            "Maximum lifetime of a token; a rotated key keeps verifying tokens for this long"
        case .apiKeySecondsMax:
            "Maximum and default lifetime of a new API key; 0 allows keys that do not expire"
        case .keyRotationSeconds:
            "Interval between automatic rotations of a signing key pair; 0 disables automatic rotation"
        case .votersMax:
            "Maximum number of voters (1, 3, 5 or 7); other members are replicas"
        case .replaceAfterSeconds:
            "How long a voter may be offline before a replica is promoted in its place; 0 disables automatic replacement"
        case .forgetAfterSeconds:
            "How long a verifier, or a member with the role replica, may be offline before it is removed; 0 disables automatic removal"
        case .tokenAlgorithm:
            "Default signing algorithm for tokens; automatic uses a key pair, preferring ES256"
        case .clientAudiences:
            "Whether a client without a list of audiences got tokens only for the cluster, before version 0.9.0"
        case .apiAudience:
            "Whether a token needs the cluster's issuer URL as its audience to call the API. With optional, tokens without an audience can call it too"
        case .auditTokens:
            "Which issued tokens the audit log records: only stored (named and admin) tokens, or all. With all, issuing any token writes a log entry"
        case .trackUse:
            "Whether to record the day on which each stored token, certificate and client secret was last used"
        case .useReportSeconds:
            "Interval at which members report used credentials to the leader, and at which the leader records them"
        case .renewAfterExpirySeconds:
            "How long after its expiry a renewable client certificate can still be renewed; it can do nothing else in that time"
        case .issuer:
            "Issuer URL (iss) of tokens, at which clients discover the public keys. Tokens with a previous issuer URL stay valid"
        }
    }

    /// The values that the setting may have.
    package var bounds: SettingBounds {
        switch self {
        case .nbfLeewaySeconds: .range(0...600)
        // Below two election timeouts, every election would interrupt verification. Above ten minutes, revocations
        // would take effect too late to be relied on.
        case .maxStalenessMilliseconds: .range(ClusterSettings.maxStalenessRange)
        case .stalenessPolicy: .words(StalenessPolicy.allCases.map(\.rawValue))
        case .joinTokenSeconds: .range(1...(30 * Self.day))
        case .addTokenSeconds: .range(0...StateLimits.secondsMax)
        case .tokenSecondsDefault: .upTo(.tokenSecondsMax)
        case .tokenSecondsMax: .range(1...StateLimits.secondsMax)
        case .apiKeySecondsMax: .range(0...StateLimits.secondsMax)
        case .keyRotationSeconds: .zeroOr(Self.hour...StateLimits.secondsMax)
        case .votersMax: .oneOf([1, 3, 5, 7])
        // Below a few election timeouts, every restart would cause a voter to be replaced.
        case .replaceAfterSeconds: .zeroOr(10...(30 * Self.day))
        case .forgetAfterSeconds: .zeroOr(10...StateLimits.secondsMax)
        case .tokenAlgorithm: .words([ClusterSettings.automatic] + SigningKeyAlgorithm.allCases.map(\.rawValue))
        case .clientAudiences: .words([ClusterSettings.audienceOptional, ClusterSettings.audienceRequired])
        case .apiAudience: .words([ClusterSettings.audienceOptional, ClusterSettings.audienceRequired])
        case .auditTokens: .words([ClusterSettings.auditStored, ClusterSettings.auditAll])
        case .trackUse: .boolean
        case .useReportSeconds: .range(1...Self.day)
        case .renewAfterExpirySeconds: .range(0...(365 * Self.day))
        case .issuer: .issuer
        }
    }
}

extension ClusterSettings {
    /// The value of one setting. The issuer is empty here, because `ClusterRecord` stores it.
    package subscript(setting: ClusterSetting) -> JSON {
        switch setting {
        case .issuer: ""
        // `json` omits these settings while they have their default values.
        case .tokenAlgorithm: .string(tokenAlgorithm)
        case .apiAudience: .string(apiAudience)
        case .clientAudiences: .string(clientAudiences)
        case .auditTokens: .string(auditTokens)
        case .trackUse: .bool(trackUse)
        case .apiKeySecondsMax: .integer(apiKeySecondsMax)
        case .useReportSeconds: .integer(useReportSeconds)
        case .renewAfterExpirySeconds: .integer(renewAfterExpirySeconds)
        case .forgetAfterSeconds: .integer(forgetAfterSeconds)
        default: json[setting.rawValue] ?? .null
        }
    }
}

extension ClusterRecord {
    package subscript(setting: ClusterSetting) -> JSON { setting == .issuer ? .string(issuer) : settings[setting] }
}
