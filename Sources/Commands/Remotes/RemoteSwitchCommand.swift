import ArgumentParser

/// `credence remote switch`.
struct RemoteSwitchCommand: Verb {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "switch", abstract: "Set the default remote.",
        discussion: """
            Commands use the default remote if no option, no variable and no member on this machine selects a \
            cluster. `credence whoami` shows the choice.

            Example:
              credence remote switch prod
            """)

    @Argument(help: "Name of the remote, or local to have no default.") var name: String

    /// Incus has this name for the Unix socket.
    private static let localName: String = "local"

    func perform() async throws(CommandFailure) {
        let store = RemoteStore()
        if name == Self.localName, try !store.entries().contains(where: { $0.name == name }) {
            try store.setDefault(nil)
            return Terminal.error("there is no default remote now")
        }
        try store.setDefault(try store.entry(named: name).name)
        Terminal.error("the default remote is now \(Table.printable(name))")
        guard let choice = try? ConnectionChoice(ConnectionChoice.variables, .ofUser) else { return }
        ConnectionOptions.report(choice.ignored.filter { $0.setting == .defaultRemote }, of: choice)
    }
}
