import ArgumentParser

/// Makes the output of `--format json` and `--format yaml` parseable when a command succeeds without a result.
package enum EmptyResult {
    package static func show(after verb: any Verb) {
        // A stream of events has one document for each event, and none if there were no events.
        guard !Terminal.hasOutput, !(verb is EventsCommand) else { return }
        if verb.outputFormat == .json || verb.outputFormat == .yaml { Terminal.out("{}") }
    }
}

extension Verb {
    /// Nil for a command without connection options. `Verb` does not expose them, so reflection finds them.
    var connectionOptions: ConnectionOptions? {
        Mirror(reflecting: self).children.lazy.compactMap { Self.options(in: $0.value) }.first
    }

    var outputFormat: OutputFormat? { connectionOptions?.format }

    /// Unlike `connectionOptions`, this needs no parsed command.
    static var hasConnectionOptions: Bool {
        Mirror(reflecting: Self()).children.contains {
            $0.value is OptionGroup<ConnectionOptions> || $0.value is OptionGroup<RevocationOptions>
                || $0.value is OptionGroup<SubjectCommand.Request>
        }
    }

    private static func options(in property: Any) -> ConnectionOptions? {
        (property as? OptionGroup<ConnectionOptions>)?.wrappedValue
            ?? (property as? OptionGroup<RevocationOptions>)?.wrappedValue.connection
            ?? (property as? OptionGroup<SubjectCommand.Request>)?.wrappedValue.connection
    }
}
