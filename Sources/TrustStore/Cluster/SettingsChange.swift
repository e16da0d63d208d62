package import JOSE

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
        // The generic error for an unknown enum value does not list the allowed ones.
        if error.field == reader.path(policy.rawValue) {
            throw reader.error(policy.rawValue, "must be \(policy.bounds.text)")
        }
        throw error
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
                visit(name, &flag)
                values[setting] = flag.map(JSON.bool)
            } else if setting.bounds.areWords {
                var text = values[setting]?.stringValue
                visit(name, &text)
                values[setting] = text.map(JSON.string)
            } else {
                var number = values[setting]?.integerValue
                visit(name, &number)
                values[setting] = number.map(JSON.integer)
            }
        }
    }

    /// Returns the settings with the new values, and throws if the result is invalid. The issuer is not applied.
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
