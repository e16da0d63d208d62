import ArgumentParser

/// The command that tells an application about a renewed credential.
struct RenewalHook: ParsableArguments {
    @Option(
        name: .customLong("then"),
        help: ArgumentHelp(
            "Shell command to run after a renewal, such as 'systemctl reload app'. If it fails, the next run repeats it.",
            valueName: "command"))
    var command: String?

    func run() throws(CommandFailure) {
        guard let command, !command.isEmpty else { return }
        switch ShellCommand.run(command) {
        case .succeeded: return
        case .notStarted: throw .refused("the credential was renewed, but /bin/sh could not be started for --then")
        case .failed(let outcome):
            throw .refused(
                "the credential was renewed, but the --then command failed (\(outcome)); the next run repeats it")
        }
    }
}
