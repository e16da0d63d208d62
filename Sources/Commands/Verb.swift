package import ArgumentParser

/// A command that only groups others; alone it is half a sentence.
package protocol Noun: ParsableCommand {}

/// A command that does something.
package protocol Verb: ParsableCommand {
    func perform() async throws(CommandFailure)
}

extension Verb {
    /// As ArgumentParser makes it, `ListTokens` as `list-tokens`. It asks every verb at every start, and its own way through reflection
    /// takes a quarter of a command's time.
    package static var _commandName: String {
        configuration.commandName
            ?? String(
                "\(Self.self as any Any.Type)".flatMap { $0.isUppercase ? "-\($0.lowercased())" : "\($0)" }.dropFirst())
    }
}
