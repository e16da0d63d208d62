import Bodies
import Intake
import JOSE
import TrustStore

/// The part of the cluster's settings that clients of Incus know, under their names and in their texts.
enum ServerConfig {
    static let addTokenExpiry = ServerConfigRequestFields.addTokenExpiry
    static let joinTokenExpiry = ServerConfigRequestFields.joinTokenExpiry

    /// Only what differs from the default: the client sends the whole map back.
    static func json(_ settings: ClusterSettings) -> JSON {
        let usual = ClusterSettings()
        var config = JSONObject()
        if settings.addTokenSeconds != usual.addTokenSeconds { config[addTokenExpiry] = .string(DurationText.text(settings.addTokenSeconds, .incus)) }
        if settings.joinTokenSeconds != usual.joinTokenSeconds { config[joinTokenExpiry] = .string(DurationText.text(settings.joinTokenSeconds, .incus)) }
        return .object(config)
    }

    /// - Parameter isWhole: PUT, where what is absent goes back to its default. An empty value does so with PATCH too.
    static func change(_ config: JSONObject, isWhole: Bool) throws(JSONFieldError) -> SettingsChange {
        let usual = ClusterSettings()
        var values: [String: Int64] = isWhole ? [addTokenExpiry: usual.addTokenSeconds, joinTokenExpiry: usual.joinTokenSeconds] : [:]
        for member in config.members {
            let field = "config.\(member.name)"
            let usualValue: Int64
            switch member.name {
            case addTokenExpiry: usualValue = usual.addTokenSeconds
            case joinTokenExpiry: usualValue = usual.joinTokenSeconds
            default: throw JSONFieldError(field: field, "is not a supported key; the supported keys are \(addTokenExpiry) and \(joinTokenExpiry)")
            }
            guard case .string(let text) = member.value else { throw JSONFieldError(field: field, "must be a string") }
            do throws(DurationText.Flaw) {
                values[member.name] = text.isEmpty ? usualValue : try DurationText.seconds(text, .incus)
            } catch {
                throw JSONFieldError(field: field, "must be a duration such as 3H or 1d 12H" + (error.isSentence ? "; \(error)" : ""))
            }
        }
        var changed: [ClusterSetting: JSON] = [:]
        changed[.joinTokenSeconds] = values[joinTokenExpiry].map(JSON.integer)
        changed[.addTokenSeconds] = values[addTokenExpiry].map(JSON.integer)
        return SettingsChange(changed)
    }
}
