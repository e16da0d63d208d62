import API
import ArgumentParser

struct Credence: Noun {
    static let configuration = CommandConfiguration(
        commandName: "credence",
        abstract: "A clustered auth store that issues, verifies and revokes JWTs and client certificates.",
        discussion: """
            Examples:
              credence init
              credence token create --subject alice --scope orders:read
              credence cluster status
              credence doctor
            """,
        version: "credence \(Build.version)",
        subcommands: [NamesCommand.self, ManualCommand.self],
        groupedSubcommands: [
            CommandGroup(name: "Get started", subcommands: [Init.self, Serve.self, Doctor.self]),
            CommandGroup(name: "Credentials", subcommands: [TokenCommand.self, TrustCommand.self, ClientCommand.self, RevokeCommand.self]),
            CommandGroup(name: "Sources of trust", subcommands: [IssuerCommand.self, AuthorityCommand.self, RoleCommand.self, KeyCommand.self]),
            CommandGroup(
                name: "Operate",
                subcommands: [ClusterCommand.self, SnapshotCommand.self, AuditCommand.self, ConfigCommand.self, ExportCommand.self, ApplyCommand.self]),
            CommandGroup(name: "Connect", subcommands: [RemoteCommand.self, LoginCommand.self, LogoutCommand.self, WhoamiCommand.self]),
            CommandGroup(
                name: HelpLayout.moreTitle,
                subcommands: [AccessCommand.self, RevocationCommand.self, MemberCommand.self, EventsCommand.self, AuthCommand.self, CompletionCommand.self]),
        ])
}
