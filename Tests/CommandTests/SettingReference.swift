import JOSE
import TrustStore

/// The settings of the whole cluster for docs/reference, in Markdown.
enum SettingReference {
    static var text: String {
        let usual = ClusterSettings()
        var lines = [
            "# Cluster settings", "",
            "These settings apply to every member. Change them with `credence config set NAME=VALUE` or `PATCH /1.0/cluster/settings`. This page is generated from the source code.",
            "",
            "| name | type | default | values | meaning |", "| --- | --- | --- | --- | --- |",
        ]
        for setting in ClusterSetting.current {
            let value = usual[setting]
            let type = setting.bounds == .boolean ? "boolean" : value.stringValue == nil ? "integer" : "string"
            lines.append("| `\(setting.rawValue)` | \(type) | \(setting == .issuer ? "the first address of the first member" : value.stringValue ?? value.encodedString) | \(setting.bounds.text) | \(setting.summary). |")
        }
        lines += [
            "", "The suffixes `_seconds` and `_milliseconds` give the unit of a setting. Settings of a single member, such as its listen address and log level, are options of",
            "[`credence serve`](commands.md#credence-serve).",
        ]
        return lines.joined(separator: "\n") + "\n"
    }
}
