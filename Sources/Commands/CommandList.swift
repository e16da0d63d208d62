package import ArgumentParser

/// The top-level commands that only call a member. The executable arranges them in its help.
package enum CommandList {
    package static let access: any ParsableCommand.Type = AccessCommand.self
    package static let apply: any ParsableCommand.Type = ApplyCommand.self
    package static let auth: any ParsableCommand.Type = AuthCommand.self
    package static let authority: any ParsableCommand.Type = AuthorityCommand.self
    package static let client: any ParsableCommand.Type = ClientCommand.self
    package static let cluster: any ParsableCommand.Type = ClusterCommand.self
    package static let config: any ParsableCommand.Type = ConfigCommand.self
    package static let events: any ParsableCommand.Type = EventsCommand.self
    package static let export: any ParsableCommand.Type = ExportCommand.self
    package static let issuer: any ParsableCommand.Type = IssuerCommand.self
    package static let key: any ParsableCommand.Type = KeyCommand.self
    package static let login: any ParsableCommand.Type = LoginCommand.self
    package static let logout: any ParsableCommand.Type = LogoutCommand.self
    package static let names: any ParsableCommand.Type = NamesCommand.self
    package static let remote: any ParsableCommand.Type = RemoteCommand.self
    package static let revoke: any ParsableCommand.Type = RevokeCommand.self
    package static let role: any ParsableCommand.Type = RoleCommand.self
    package static let shutdown: any ParsableCommand.Type = ShutdownCommand.self
    package static let subject: any ParsableCommand.Type = SubjectCommand.self
    package static let token: any ParsableCommand.Type = TokenCommand.self
    package static let trust: any ParsableCommand.Type = TrustCommand.self
    package static let whoami: any ParsableCommand.Type = WhoamiCommand.self
    package static let doctor: any ParsableCommand.Type = Doctor.self
}
