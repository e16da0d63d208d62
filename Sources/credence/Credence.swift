import API
import ArgumentParser
import Commands

struct Credence: Noun {
    static let configuration = CommandConfiguration(
        commandName: "credence",
        abstract: "A clustered auth store that verifies and revokes client certificates, JWTs and API keys.",
        discussion: """
            To try Credence without any setup, run `credence serve --dev`.

            Examples:
              credence serve --dev
              credence init
              credence token create --subject customer/42 --scope orders:read \\
                --audience api.example
              credence cluster status
              credence doctor
            """,
        version: "credence \(Build.version)",
        subcommands: [CommandList.names, ManualCommand.self],
        groupedSubcommands: [
            CommandGroup(name: "Get started", subcommands: [Init.self, Serve.self, CommandList.doctor]),
            CommandGroup(name: "Credentials", subcommands: [CommandList.token, CommandList.subject, CommandList.trust, CommandList.client, CommandList.revoke]),
            CommandGroup(name: "Sources of trust", subcommands: [CommandList.issuer, CommandList.authority, CommandList.role, CommandList.key]),
            CommandGroup(
                name: "Operate",
                subcommands: [CommandList.cluster, SnapshotCommand.self, AuditCommand.self, CommandList.config, CommandList.export, CommandList.apply]),
            CommandGroup(name: "Connect", subcommands: [CommandList.remote, CommandList.login, CommandList.logout, CommandList.whoami]),
            CommandGroup(
                name: HelpLayout.moreTitle,
                subcommands: [CommandList.access, MemberCommand.self, CommandList.events, CommandList.auth, CommandList.shutdown, CompletionCommand.self, VersionCommand.self]),
        ])
}
