import ArgumentParser
import JOSE
import TrustStore

struct ConfigCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "View and change cluster-wide settings.",
        subcommands: [List.self, Get.self, Set.self])

    static let path = "/1.0/cluster/settings"

    static func setting(_ name: String) throws(CommandFailure) -> ClusterSetting {
        guard let setting = ClusterSetting.current.first(where: { $0.rawValue == name }) else {
            let known = ClusterSetting.current.map(\.rawValue).joined(separator: ", ")
            throw .usage("unknown setting \"\(name)\"; the settings are \(known)")
        }
        return setting
    }
}

extension ConfigCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List all settings with their values, defaults and descriptions.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let values = try await connection.remote().get(ConfigCommand.path)
            switch connection.format {
            case .json, .yaml: return Terminal.out(connection.format.text(of: values) ?? "")
            case .table, .csv: break
            }
            let usual = ClusterSettings()
            let rows = ClusterSetting.current.map { setting in
                JSON.object([
                    "name": .string(setting.rawValue), "value": values[setting.rawValue] ?? .null,
                    "default": usual[setting], "summary": .string(setting.summary),
                ])
            }
            connection.format.show(
                .array(rows),
                columns: [.init("NAME", "name"), .init("VALUE", "value"), .init("DEFAULT", "default").optional(), .init("MEANING", "summary", heading: "DESCRIPTION")])
        }
    }

    struct Get: Verb {
        static let configuration = CommandConfiguration(abstract: "Print the value of a setting.")
        @Argument(help: "Name of the setting, as shown by `credence config list`.", completion: Completion.names("settings")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let setting = try ConfigCommand.setting(name)
            let value = try await connection.remote().get(ConfigCommand.path)[setting.rawValue]
            Terminal.out(connection.format.text(of: value ?? .null) ?? Table.cell(value))
        }
    }

    struct Set: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change one or more settings atomically.",
            discussion: """
                Example:
                  credence config set max_staleness_milliseconds=10000 voters_max=5
                """)
        @Argument(help: "One or more NAME=VALUE pairs.") var values: [String]
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            for text in values {
                let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                guard parts.count == 2 else { throw .usage("\"\(text)\" must have the format NAME=VALUE") }
                let setting = try ConfigCommand.setting(String(parts[0]))
                guard body[setting.rawValue] == nil else { throw .usage("\(setting.rawValue) is given twice") }
                if case .string = ClusterSettings()[setting] {
                    body[setting.rawValue] = .string(String(parts[1]))
                } else if setting.bounds == .boolean {
                    let flags: [String: Bool] = ["true": true, "yes": true, "false": false, "no": false]
                    guard let flag = flags[parts[1].lowercased()] else { throw .usage("\(setting.rawValue) must be true or false") }
                    body[setting.rawValue] = .bool(flag)
                } else {
                    body[setting.rawValue] = .integer(try Self.number(String(parts[1]), for: setting.rawValue))
                }
            }
            let changed = try await connection.remote().patch(ConfigCommand.path, body).withoutEffect
            if let text = connection.format.text(of: changed) { Terminal.out(text) }
        }

        /// Of a setting that counts seconds a duration too.
        private static func number(_ text: String, for name: String) throws(CommandFailure) -> Int64 {
            if let number = Int64(text) { return number }
            for (unit, factor) in [("_milliseconds", 1_000), ("_seconds", 1)] as [(String, Int64)] where name.contains(unit) {
                let (number, isTooLong) = try Lifetime.seconds(text, option: name).multipliedReportingOverflow(by: factor)
                if !isTooLong { return number }
            }
            throw .usage("\(name) must be a whole number")
        }
    }
}
