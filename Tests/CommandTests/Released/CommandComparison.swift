import JOSE

/// Finds command-line changes that would break existing scripts, by comparing the `--experimental-dump-help` output of
/// two binaries. An added argument is a breaking change only if it is required.
enum CommandComparison {
    static func lost(from old: JSON, in new: JSON) -> [String] {
        lost([], old["command"] ?? .null, in: new["command"] ?? .null)
    }

    private static func lost(_ parents: [String], _ old: JSON, in new: JSON) -> [String] {
        let path = parents + [old["commandName"]?.stringValue ?? ""]
        let line = path.joined(separator: " ")
        let before = arguments(of: old)
        let now = arguments(of: new)
        var lost = before.flatMap { name, argument in
            now.first { $0.name == name }.map { change("\(line) \(name)", argument, to: $0.argument) } ?? [
                "\(line) \(name) is gone"
            ]
        }
        // An argument is new only if none of its names existed before.
        let known = Set(before.map(\.name))
        for (name, argument) in now
        where argument["isOptional"] == false && known.isDisjoint(with: names(of: argument) + [name]) {
            lost.append("\(line) \(name) must be given now")
        }
        let below = new["subcommands"]?.arrayValue ?? []
        return (old["subcommands"]?.arrayValue ?? []).reduce(into: lost) { lost, command in
            for name in spellings(of: command) {
                if let now = below.first(where: { spellings(of: $0).contains(name) }) {
                    lost += self.lost(path, command, in: now)
                } else {
                    lost.append("\(line) \(name) is gone")
                }
            }
        }
    }

    /// Finds ambiguous definitions. ArgumentParser rejects them only in a debug build; a release build guesses.
    static func ambiguities(in command: JSON) -> [String] {
        let line = command["commandName"]?.stringValue ?? ""
        let all = command["arguments"]?.arrayValue ?? []
        let twice = Dictionary(grouping: all.flatMap(names)) { $0 }.filter { $0.value.count > 1 }
        let lists = all.filter { $0["kind"] == "positional" }.dropLast().filter { $0["isRepeating"] == true }
        return twice.keys.map { "\(line) has \($0) twice" } + lists.map { _ in "\(line) has a value behind a list" }
            + (command["subcommands"]?.arrayValue ?? []).flatMap(ambiguities)
    }

    private static func change(_ place: String, _ old: JSON, to new: JSON) -> [String] {
        var lost: [String] = []
        if old["kind"] != new["kind"] { lost.append("\(place) is no \(old["kind"]?.stringValue ?? "") any more") }
        if old["isOptional"] == true, new["isOptional"] == false { lost.append("\(place) must be given now") }
        if old["isRepeating"] == true, new["isRepeating"] == false { lost.append("\(place) can be given once only") }
        if old["defaultValue"] != new["defaultValue"] { lost.append("\(place) has another default") }
        for value in old["allValues"]?.arrayValue ?? [] where new["allValues"]?.arrayValue?.contains(value) != true {
            lost.append("\(place) \(value.stringValue ?? "") is gone")
        }
        return lost
    }

    /// Lists each argument once per name. Positional arguments are named by position, which is all that a script
    /// depends on.
    private static func arguments(of command: JSON) -> [(name: String, argument: JSON)] {
        let all = command["arguments"]?.arrayValue ?? []
        let values = all.filter { $0["kind"] == "positional" }.enumerated().map {
            ("value \($0.offset + 1)", $0.element)
        }
        return all.flatMap { argument in names(of: argument).map { ($0, argument) } } + values
    }

    private static func names(of argument: JSON) -> [String] {
        (argument["names"]?.arrayValue ?? []).map {
            ($0["kind"] == "long" ? "--" : "-") + ($0["name"]?.stringValue ?? "")
        }
    }

    private static func spellings(of command: JSON) -> [String] {
        ([command["commandName"] ?? .null] + (command["aliases"]?.arrayValue ?? [])).compactMap(\.stringValue)
    }
}
