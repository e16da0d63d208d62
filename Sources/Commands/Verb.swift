package import ArgumentParser

/// A command that only groups subcommands, such as `credence token`.
package protocol Noun: ParsableCommand {}

/// A command that performs an action, such as `credence token list`.
package protocol Verb: ParsableCommand {
    func perform() async throws(CommandFailure)
}

extension Verb {
    /// Derives the same name as ArgumentParser, such as `list-tokens` for `ListTokens`. ArgumentParser reads the name of every
    /// verb at startup, and its own implementation uses reflection, which takes a quarter of a command's run time.
    package static var _commandName: String {
        if let name = configuration.commandName { return name }
        let typeName = "\(Self.self as any Any.Type)"
        let hyphenated = typeName.flatMap { $0.isUppercase ? "-\($0.lowercased())" : "\($0)" }
        return String(hyphenated.dropFirst())
    }
}
