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
    case clientAudiences = "client_audiences"
    case auditTokens = "audit_tokens"
    case trackUse = "track_use"
    case useReportSeconds = "use_report_seconds"
    case renewAfterExpirySeconds = "renew_after_expiry_seconds"
    /// Stored in `ClusterRecord` and not in `ClusterSettings`, because each cluster gets its own value at bootstrap.
    case issuer

    /// A description for users, without a trailing period.
    package var summary: String { facts.summary }
    package var bounds: SettingBounds { facts.bounds }

    private var facts: (bounds: SettingBounds, summary: String) {
        switch self {
        case .nbfLeewaySeconds: (.range(0...600), "Clock skew allowed when checking a token's nbf (not before) claim")
        // Below two election timeouts, every election would interrupt verification. Above ten minutes, revocations
        // would take effect too late to be relied on.
        case .maxStalenessMilliseconds:
            (
                .range(ClusterSettings.maxStalenessRange),
                "Maximum age of a member's state when it accepts a token, and therefore the maximum delay before a revocation takes effect"
            )
        case .stalenessPolicy:
            (
                .words(StalenessPolicy.allCases.map(\.rawValue)),
                "What a member does when its state is older than the staleness limit: refuse (reject tokens) or serve (respond with a warning)"
            )
        case .joinTokenSeconds: (.range(1...2_592_000), "Lifetime of a join token")
        case .addTokenSeconds:
            (
                .range(0...StateLimits.secondsMax),
                "Lifetime of an enrollment token; 0 means valid until used or revoked"
            )
        case .tokenSecondsDefault: (.upTo(.tokenSecondsMax), "Default lifetime of a token")
        case .tokenSecondsMax:
            (
                .range(1...StateLimits.secondsMax),
                "Maximum lifetime of a token; a rotated key keeps verifying tokens for this long"
            )
        case .apiKeySecondsMax:
            (
                .range(0...StateLimits.secondsMax),
                "Maximum and default lifetime of a new API key; 0 allows keys that do not expire"
            )
        case .keyRotationSeconds:
            (
                .zeroOr(3_600...StateLimits.secondsMax),
                "Interval between automatic rotations of a signing key pair; 0 disables automatic rotation"
            )
        case .votersMax: (.oneOf([1, 3, 5, 7]), "Maximum number of voters (1, 3, 5 or 7); other members are replicas")
        // Below a few election timeouts, every restart would cause a voter to be replaced.
        case .replaceAfterSeconds:
            (
                .zeroOr(10...2_592_000),
                "How long a voter may be offline before a replica is promoted in its place; 0 disables automatic replacement"
            )
        case .forgetAfterSeconds:
            (
                .zeroOr(10...StateLimits.secondsMax),
                "How long a verifier, or a member with the role replica, may be offline before it is removed; 0 disables automatic removal"
            )
        case .tokenAlgorithm:
            (
                .words([ClusterSettings.automatic] + SigningKeyAlgorithm.allCases.map(\.rawValue)),
                "Default signing algorithm for tokens; automatic uses a key pair, preferring ES256"
            )
        case .clientAudiences:
            (
                .words([ClusterSettings.audienceOptional, ClusterSettings.audienceRequired]),
                "Whether OAuth clients, issuer rules and restricted certificates need a list of audiences. With required, those without one get tokens only for the cluster itself"
            )
        case .apiAudience:
            (
                .words([ClusterSettings.audienceOptional, ClusterSettings.audienceRequired]),
                "Whether a token needs the cluster's issuer URL as its audience to call the API. With optional, tokens without an audience can call it too"
            )
        case .auditTokens:
            (
                .words([ClusterSettings.auditStored, ClusterSettings.auditAll]),
                "Which issued tokens the audit log records: only stored (named and admin) tokens, or all. With all, issuing any token writes a log entry"
            )
        case .trackUse:
            (
                .boolean,
                "Whether to record the day on which each stored token, certificate and client secret was last used"
            )
        case .useReportSeconds:
            (
                .range(1...86_400),
                "Interval at which members report used credentials to the leader, and at which the leader records them"
            )
        case .renewAfterExpirySeconds:
            (
                .range(0...31_536_000),
                "How long after its expiry a renewable client certificate can still be renewed; it can do nothing else in that time"
            )
        case .issuer:
            (
                .issuer,
                "Issuer URL (iss) of tokens, at which clients discover the public keys. Tokens with a previous issuer URL stay valid"
            )
        }
    }

    /// The feature level that introduced the setting.
    fileprivate var featureLevel: Int64 {
        switch self {
        case .clientAudiences: Feature.clientAudiences.level
        case .renewAfterExpirySeconds: Feature.renewalTerms.level
        case .apiKeySecondsMax: Feature.apiKeys.level
        case .apiAudience, .auditTokens, .trackUse, .useReportSeconds: 3
        case .forgetAfterSeconds, .tokenAlgorithm, .issuer: 2
        default: 1
        }
    }
}

/// The values that a cluster setting may have.
package enum SettingBounds: Sendable, Equatable {
    case range(ClosedRange<Int64>)
    /// A value in the range, or 0, which has a special meaning.
    case zeroOr(ClosedRange<Int64>)
    /// From 1 to the value of another setting.
    case upTo(ClusterSetting)
    case oneOf([Int64])
    case words([String])
    case boolean
    case issuer

    package var areWords: Bool {
        switch self {
        case .words, .issuer: true
        case .range, .zeroOr, .upTo, .oneOf, .boolean: false
        }
    }

    /// A description for users, such as `1 to 600`.
    package var text: String {
        func list(_ items: [String]) -> String {
            items.dropLast().joined(separator: ", ") + items.suffix(1).map { " or \($0)" }.joined()
        }
        return switch self {
        case .range(let range): "\(range.lowerBound) to \(range.upperBound)"
        case .zeroOr(let range): "0, or \(range.lowerBound) to \(range.upperBound)"
        case .upTo(let setting): "1 to \(setting.rawValue)"
        case .oneOf(let values): list(values.map(String.init))
        case .words(let words): list(words)
        case .boolean: "true or false"
        case .issuer: "https://HOST or https://HOST:PORT"
        }
    }

    /// - Parameter settings: All settings, needed when the bound is another setting.
    func check(_ value: JSON, _ field: String, in settings: ClusterSettings) throws(CommandRefusal) {
        switch (self, value) {
        case (.range(let range), .integer(let number)): try Check.range(number, range, field)
        case (.upTo(let setting), .integer(let number)):
            try Check.range(number, 1...max(1, settings[setting].integerValue ?? 1), field)
        case (.zeroOr(let range), .integer(let number)) where number == 0 || range.contains(number): break
        case (.zeroOr(let range), _):
            throw .invalid(field, "must be 0, or from \(range.lowerBound) to \(range.upperBound)")
        case (.oneOf(let values), .integer(let number)) where values.contains(number): break
        case (.words(let words), .string(let word)) where words.contains(word): break
        case (.boolean, .bool): break
        case (.issuer, .string(let issuer)):
            guard issuer.isEmpty || Issuer.isValid(issuer) else {
                throw .invalid(field, "must be \(text), without a slash at the end")
            }
        default: throw .invalid(field, "must be \(text)")
        }
    }
}

extension ClusterSettings {
    package subscript(setting: ClusterSetting) -> JSON {
        switch setting {
        case .issuer: ""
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

/// New values for some settings. The other settings are left unchanged.
package struct SettingsChange: Sendable, Equatable, Record {
    package private(set) var values: [ClusterSetting: JSON] = [:]

    init() {}

    package init(_ values: [ClusterSetting: JSON]) { self.values = values }

    /// Unknown setting names are left unread, so that the reader rejects them as unknown fields.
    package init(from reader: inout JSONObjectReader) throws(JSONFieldError) {
        var visit = FieldReader(reader)
        fields(&visit)
        reader = visit.reader
        guard let error = visit.error else { return }
        let policy = ClusterSetting.stalenessPolicy
        throw error.field == reader.path(policy.rawValue)
            ? reader.error(policy.rawValue, "must be \(policy.bounds.text)") : error
    }

    package var isEmpty: Bool { values.isEmpty }

    /// Each setting must be encoded with its own JSON type. Members of every version stop at a value of another type.
    mutating func fields(_ visit: inout some FieldVisitor) {
        for setting in ClusterSetting.allCases {
            let name = setting.rawValue
            if setting == .stalenessPolicy {
                var policy = values[setting]?.stringValue.flatMap(StalenessPolicy.init)
                visit(name, &policy)
                values[setting] = policy.map { .string($0.rawValue) }
            } else if setting.bounds == .boolean {
                var flag: Bool? = values[setting]?.boolValue
                visit(name, &flag, since: setting.featureLevel)
                values[setting] = flag.map(JSON.bool)
            } else if setting.bounds.areWords {
                var text = values[setting]?.stringValue
                visit(name, &text, since: setting.featureLevel)
                values[setting] = text.map(JSON.string)
            } else {
                var number = values[setting]?.integerValue
                visit(name, &number, since: setting.featureLevel)
                values[setting] = number.map(JSON.integer)
            }
        }
    }

    func applied(to settings: ClusterSettings) throws(CommandRefusal) -> ClusterSettings {
        guard case .object(var object) = settings.json else { return settings }
        for (setting, value) in values where setting != .issuer { object[setting.rawValue] = value }
        let changed: ClusterSettings
        do throws(JSONFieldError) {
            changed = try ClusterSettings(json: .object(object))
        } catch {
            throw CommandRefusal(.invalid, error.message)
        }
        try changed.checkWhole()
        return changed
    }
}

/// The settings that the caller read before requesting a change.
package struct ExpectedSettings: Sendable, Equatable, Record {
    private var settings = ClusterSettings()
    private var issuer = ""

    init() {}

    package init(_ cluster: ClusterRecord) {
        settings = cluster.settings
        issuer = cluster.issuer
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("settings", &settings)
        visit("issuer", &issuer)
    }
}
