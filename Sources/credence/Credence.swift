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
        subcommands: [
            Init.self, Serve.self, TokenCommand.self, AuthCommand.self, KeyCommand.self, TrustCommand.self, AuthorityCommand.self, IssuerCommand.self, ClientCommand.self, RoleCommand.self, AccessCommand.self, RevokeCommand.self,
            RevocationCommand.self, ClusterCommand.self, MemberCommand.self, ConfigCommand.self, ExportCommand.self, ApplyCommand.self, AuditCommand.self, EventsCommand.self, SnapshotCommand.self, RemoteCommand.self, LoginCommand.self, LogoutCommand.self, Doctor.self,
             CompletionCommand.self, NamesCommand.self, ManualCommand.self,
        ])
}
