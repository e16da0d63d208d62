import API
import ArgumentParser
import Commands
import Logging

@main
enum Main {
    static func main() async {
        InheritedState.normalize()
        Terminal.routeErrors(
            formatting: { text, isFailure in JSONLog.line(text, isFailure ? .error : .notice) },
            queueing: { text in ErrorLines.current.map { $0.add(text) } != nil })
        let arguments = Array(arguments.dropFirst())
        if arguments.first == "serve" { JSONLog.use(JSONLog.format(ofServe: arguments)) }
        let status = await Invocation.run(arguments)
        await ErrorLines.current?.finish()
        Terminal.exit(status)
    }

    /// Swift finds them beside the environment, and so finds none once a preloaded library has set a variable, as libfaketime does.
    static var arguments: [String] {
        guard CommandLine.arguments.isEmpty, let bytes = try? FileArgument.read("/proc/self/cmdline") else { return CommandLine.arguments }
        return bytes.split(separator: 0, omittingEmptySubsequences: false).dropLast().map { String(decoding: $0, as: UTF8.self) }
    }
}

/// From arguments to an exit status.
enum Invocation {
    static func run(_ arguments: [String]) async -> ExitStatus {
        SuggestedCommands.use(root: Credence.self)
        let arguments = Spelling.canonical(arguments)
        if let text = HelpLayout.topic(arguments) {
            Terminal.out(text)
            return .done
        }
        let command: any ParsableCommand
        do {
            command = try Credence.parseAsRoot(IdentifierArgument.protected(arguments))
        } catch {
            if Credence.exitCode(for: error) != .success, let mistyped = MistypedCommand(arguments) {
                Terminal.failure(Redaction.applied(to: mistyped.message))
                return .usage
            }
            if Credence.exitCode(for: error) != .success, let unknown = UnknownOption(IdentifierArgument.protected(arguments)) {
                Terminal.failure(Redaction.applied(to: unknown.message))
                return .usage
            }
            let status = report(parsing: error)
            if status == .usage, let advice = OptionGuess.adviceAboutRemote(in: arguments) { Terminal.error(Redaction.applied(to: advice)) }
            return status
        }
        if command is any Noun {
            Terminal.error(HelpLayout.arranged(Credence.helpMessage(for: type(of: command))))
            return .usage
        }
        guard let verb = command as? any Verb else { return runBuiltIn(command) }
        do throws(CommandFailure) {
            try RepeatedOption.check(arguments)
            try UnclearDestination.check(verb, arguments: arguments)
            try await verb.perform()
            EmptyResult.show(after: verb)
            return Terminal.statusOfOutput
        } catch {
            Terminal.failure(Redaction.applied(to: error.message))
            FailureReport.show(error, after: verb)
            return error.status
        }
    }

    /// `help` and `--help` come from ArgumentParser as commands of their own.
    private static func runBuiltIn(_ command: any ParsableCommand) -> ExitStatus {
        var command = command
        do {
            try command.run()
            return .done
        } catch {
            return report(parsing: error)
        }
    }

    /// Help goes to standard output and is a success; everything else that does not parse is usage.
    private static func report(parsing error: any Error) -> ExitStatus {
        let message = HelpLayout.arranged(Terminal.printableLines(Credence.fullMessage(for: error)))
        if Credence.exitCode(for: error) == .success {
            Terminal.out(message)
            return .done
        }
        let redacted = Redaction.applied(to: message)
        Terminal.writeError((JSONLog.line(redacted, .error) ?? redacted) + "\n")
        return .usage
    }
}
