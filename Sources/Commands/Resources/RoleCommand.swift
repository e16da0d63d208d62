import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import Intake
import JOSE

/// `credence role`.
struct RoleCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "role", abstract: "Manage roles, which delegate a limited part of administration.",
        discussion: "A token, an OAuth client or a signed-in user holds a role through the scope role:NAME.",
        subcommands: [Create.self, List.self, Show.self, Edit.self, Remove.self])

    static let path: String = "/1.0/roles"

    static func target(_ name: String) -> String { "\(path)/\(PercentEncoding.encode(name))" }

    /// Prints the result for a role that was created or changed.
    fileprivate static func report(_ role: JSON, _ format: OutputFormat) throws(CommandFailure) {
        if let text: String = format.text(of: role) { return Terminal.out(text) }
        if let text: String = effectText(try role.decoded(as: StoredRoleFields.self).effect, isDryRun: false) {
            Terminal.error(text)
        }
    }

    /// Prints what a change or a removal would do.
    fileprivate static func preview(
        _ request: Body<RolePreviewRequestFields>, of name: String, _ connection: ConnectionOptions
    )
        async throws(CommandFailure)
    {
        let preview: Body<RolePreviewFields> = try await connection.remote()
            .post(target(name) + "/preview", request.object).decoded(as: RolePreviewFields.self)
        if let text: String = connection.format.text(of: preview.json) { return Terminal.out(text) }
        if let text: String = effectText(preview.effect, isDryRun: true) { Terminal.error(text) }
        show(remaining: preview.certificates, connection.format)
    }

    /// Nil if the member sent no counts.
    static func effectText(_ effect: Body<RoleEffectFields>, isDryRun: Bool) -> String? {
        guard let tokens: Int64 = effect.invalidatedTokens, let enrollments: Int64 = effect.invalidatedEnrollmentTokens
        else { return nil }
        var text = isDryRun ? "nothing was changed; this would invalidate " : "invalidated "
        text += "\(PlanText.counted(tokens, "stored token")) and \(PlanText.counted(enrollments, "enrollment token"))"
        let verb = isDryRun ? "stop" : "stopped"
        if let clients = effect.stoppedClients { text += ", and \(verb) \(PlanText.counted(clients, "OAuth client"))" }
        if let renewals = effect.stoppedRenewals {
            text += ", and \(verb) the renewal of \(PlanText.counted(renewals, "certificate"))"
        }
        return text + "; tokens without a name are not counted"
    }

    fileprivate static func show(remaining certificates: [Body<RoleCertificateFields>], _ format: OutputFormat) {
        guard !certificates.isEmpty else { return }
        Terminal.error(
            "these certificates were issued through the role and stay trusted; see `credence revoke`")
        format.show(certificates, columns: [.init("NAME", \.name), .init("FINGERPRINT", \.fingerprint)])
    }
}

extension RoleCommand {
    struct Create: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create a role.",
            discussion: """
                Create the role before the tokens, clients and issuer rules that have its scope.

                Examples:
                  credence role create shop --allow tokens,revoke --subject 'customer/*' \\
                    --scope 'orders:*' --audience api.example --expires-in-max 30d
                  credence role create collector --allow audit
                """)
        @Argument(help: "Name of the role.") var name: String
        @OptionGroup var limits: RoleLimitOptions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<NewRoleFields>()
            body.limits = try limits.body()
            guard let allow = limits.permissions else {
                throw .usage(
                    "--allow is required; pass one or more of tokens, certificates, clients, revoke, audit, backup and introspect"
                )
            }
            body.name = name
            body.allow = allow
            let remote: Remote = try connection.remote()
            let exists: Bool = try await existing.skips("a role named \(name)", connection.format) {
                () async throws(CommandFailure) in
                try await remote.list(RoleCommand.path, by: \RoleFields.name).first { $0.name == name }?.json
            }
            if exists { return }
            try RoleCommand.report(await remote.post(RoleCommand.path, body.object), connection.format)
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List roles.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list(RoleCommand.path, by: \RoleFields.name),
                columns: [
                    .init("NAME", \.name), .init("ALLOW", \.allow), .init("SUBJECTS", \.subjects),
                    .init("SCOPES", \.scopes), .init("AUDIENCES", \.audiences).optional(priority: 1),
                    .init("PROJECTS", \.projects).optional(),
                    .init("MAX LIFETIME") { role in
                        role.expiresInMax > 0 ? .string(DurationText.word(role.expiresInMax)) : nil
                    }.optional(),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show a role.")
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get(RoleCommand.target(name)))
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change a role's permissions or limits.",
            discussion: """
                Each option replaces the current value. An empty value, such as --scope '', removes all patterns of \
                that kind. Tokens that were issued through the role are rejected if they exceed the new limits.

                Example:
                  credence role edit shop --scope orders:read --expires-in-max 7d
                """)
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @OptionGroup var limits: RoleLimitOptions
        @Flag(help: "Show how many stored credentials the change would invalidate, and change nothing.") var dryRun:
            Bool = false
        @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<RoleChangeFields> { $0.allow = limits.permissions }
            body.limits = try limits.body()
            guard !body.object.isEmpty else {
                throw .usage(
                    "nothing to change; pass --allow, --subject, --scope, --audience, --project or --expires-in-max")
            }
            let change = ChangeRequest(method: .patch, path: RoleCommand.target(name), body: body.object)
            let remote: Remote = try connection.remote()
            try await LossPreview.of(change, at: remote).confirm(yes: yes || dryRun, at: remote)
            if dryRun { return try await RoleCommand.preview(Body { $0.change = body }, of: name, connection) }
            try RoleCommand.report(
                await remote.confirm(.patch, RoleCommand.target(name), body.object), connection.format)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Delete a role and invalidate all tokens issued through it.",
            discussion: "Certificates that were issued through the role stay trusted. The command lists them.")
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @Flag(help: "Show how many stored credentials the removal would invalidate, and change nothing.") var dryRun:
            Bool = false
        @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let change = ChangeRequest(method: .delete, path: RoleCommand.target(name))
            let remote: Remote = try connection.remote()
            try await LossPreview.of(change, at: remote).confirm(yes: yes || dryRun, at: remote)
            if dryRun { return try await RoleCommand.preview(Body { $0.remove = true }, of: name, connection) }
            let result: JSON = try await remote.confirm(.delete, RoleCommand.target(name))
            if let text: String = connection.format.text(of: result) { return Terminal.out(text) }
            let removed: Body<RemovedRoleFields> = try result.decoded(as: RemovedRoleFields.self)
            if let text: String = RoleCommand.effectText(removed.effect, isDryRun: false) { Terminal.error(text) }
            RoleCommand.show(remaining: removed.certificates, connection.format)
        }
    }
}
