import Commands

/// Reports different values for an option that takes only one. The parser keeps the last, and wrappers rely on that to
/// override their defaults.
enum RepeatedOption {
    /// These choose a cluster or a whole input, so a wrong guess is not acceptable.
    private static let decisive: Set<String> = ["remote", "address", "data", "join", "file"]

    static func check(_ arguments: [String]) throws(CommandFailure) {
        var rest: ArraySlice<String> = arguments.prefix { $0 != "--" }
        // Describing the commands is slow, and few command lines repeat an option.
        let names: [Substring] = rest.filter { $0.hasPrefix("-") && $0 != "-" }.map { $0.prefix { $0 != "=" } }
        guard Set(names).count < names.count else { return }

        let command: CommandDescription = CommandDescription.root.subcommand(consuming: &rest)
        var values: [String: String] = [:]
        while let word: String = rest.popFirst() {
            let name = String(word.prefix { $0 != "=" })
            guard word.hasPrefix("-"), let option: ArgumentDescription = command.argument(spelled: name),
                option.kind == .option
            else { continue }
            let value: String = name == word ? rest.popFirst() ?? "" : String(word.dropFirst(name.count + 1))
            let earlier: String = values.updateValue(value, forKey: option.name) ?? value
            guard !option.isRepeating, earlier != value else { continue }
            let fact: String = "\(Table.printable(name)) is given with different values"
            guard !decisive.contains(option.name) else { throw .usage("\(fact), but takes only one") }
            Terminal.error("WARNING: \(fact), and only the last one applies")
        }
    }
}

extension CommandDescription {
    /// The command that the first words name. Removes those words.
    func subcommand(consuming words: inout ArraySlice<String>) -> CommandDescription {
        var command: CommandDescription = self
        while let word: String = words.first, let next: CommandDescription = command.subcommand(named: word) {
            command = next
            words.removeFirst()
        }
        return command.defaultSubcommand.flatMap(command.subcommand(named:)) ?? command
    }
}
