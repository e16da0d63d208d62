import ArgumentParser

/// Makes the output of `--format json` and `--format yaml` parseable when a command succeeds without a result.
package enum EmptyResult {
    package static func show(after verb: any Verb) {
        // A stream of events has one document for each event, and none if there were no events.
        guard !Terminal.hasOutput, !(verb is EventsCommand) else { return }
        // `Verb` does not expose the output format, so reflection finds the options that have it.
        let connection = Mirror(reflecting: verb).children.lazy.compactMap { options(in: $0.value) }.first
        if connection?.format == .json || connection?.format == .yaml { Terminal.out("{}") }
    }

    private static func options(in property: Any) -> ConnectionOptions? {
        (property as? OptionGroup<ConnectionOptions>)?.wrappedValue
            ?? (property as? OptionGroup<RevocationOptions>)?.wrappedValue.connection
    }
}
