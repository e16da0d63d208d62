import ArgumentParser
import JOSE

/// The option of commands that create something, for scripts that run more than once.
///
/// The check and the creation are separate requests, so two concurrent commands can both create the resource.
struct IfNotExists: ParsableArguments {
    @Flag(help: "If it already exists, change nothing and exit with code 0.") var ifNotExists = false

    /// Looks for the resource if the option was passed, and reports it.
    ///
    /// - Parameters:
    ///   - what: the resource, as the subject of a sentence.
    ///   - find: returns the existing resource without any secret, or nil.
    /// - Returns: true if the command has nothing left to do.
    func skips(
        _ what: String, _ format: OutputFormat, find: () async throws(CommandFailure) -> JSON?
    ) async throws(CommandFailure) -> Bool {
        guard ifNotExists, let existing = try await find() else { return false }
        Self.report(existing, what, format)
        return true
    }

    static func report(_ existing: JSON, _ what: String, _ format: OutputFormat) {
        var result = existing.objectValue ?? [:]
        result["already_exists"] = true
        if let text = format.text(of: .object(result)) { return Terminal.out(text) }
        Terminal.error("\(Table.printable(what)) already exists; nothing was changed")
    }
}
