import ArgumentParser
import Bodies
import HTTP
import Intake
import JOSE
import Notation

struct AccessCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "access",
        abstract: "List the administrators, the callers of a service, or all credentials of one owner.",
        subcommands: [List.self])
}

extension AccessCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List the administrators, the callers of a service, or the stored credentials of one owner.",
            discussion: """
                Without an owner, the command lists every credential, CA and issuer that grants cluster administration. With an owner, it also lists the credentials that the owner issued.

                Unnamed tokens without the admin scope are not stored, so they do not appear here. `credence revoke` revokes them too.

                Examples:
                  credence access list customer/42
                  credence access list --audience api.example
                """)
        @Argument(
            help: "A token subject, the name or fingerprint of a certificate, or the name or id of an OAuth client.",
            completion: Completion.names("certificates"))
        var holder: String?
        @Option(help: "Omit what the owner issued before this time: a timestamp, a date, or a duration such as 2d.")
        var since: String?
        @Option(
            help: "List every stored credential, client, rule and role that can reach the service with this audience.")
        var audience: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let access: Body<OwnerAccessFields> = try await read()
            connection.format.show(access.items, columns: Access.columns(in: connection.format))
            if access.count > access.items.count {
                Terminal.error("showing \(access.items.count) of \(access.count) credentials, working ones first")
            }
            guard let holder else {
                for warning in access.warnings { Terminal.error("NOTE: \(Table.printable(warning))") }
                return
            }
            if access.items.isEmpty, connection.format == .table {
                Terminal.error("no stored credential belongs to \(Table.printable(holder))")
            }
        }

        private func read() async throws(CommandFailure) -> Body<OwnerAccessFields> {
            if let audience {
                guard holder == nil, since == nil else {
                    throw .usage("--audience cannot be combined with an owner or --since")
                }
                return try await connection.remote().get(
                    "/1.0/access?audience=\(PercentEncoding.encode(audience))", as: OwnerAccessFields.self)
            }
            if let holder {
                let start: Int64? = try await Moment.since(since, at: connection)
                return try await Access.of(holder, since: start, connection.remote())
            }
            guard since == nil else { throw .usage("--since requires an owner") }
            return try await connection.remote().get("/1.0/access?administrators=true", as: OwnerAccessFields.self)
        }
    }
}

extension Moment {
    /// The first second of `--since`, by the cluster's clock.
    static func since(_ text: String?, at connection: ConnectionOptions) async throws(CommandFailure)
        -> Int64?
    {
        guard let text else { return nil }
        return try start(of: text, option: "--since", .past, now: try await now(for: text, at: connection))
    }
}

/// The response of `GET /1.0/access`.
enum Access {
    typealias Item = Body<AccessItemFields>

    static func of(_ holder: String, since: Int64? = nil, _ remote: Remote) async throws(CommandFailure) -> Body<
        OwnerAccessFields
    > {
        try await remote.get(
            "/1.0/access?of=\(PercentEncoding.encode(holder))\(since.map { "&since=\($0)" } ?? "")",
            as: OwnerAccessFields.self)
    }

    static func columns(in format: OutputFormat) -> [Table.Column<Item>] {
        [
            .init("KIND", \.kind), .init("NAME", \.name),
            // An ID of 64 characters is a fingerprint, of which tables show 12 digits.
            .init("ID") { .string(String($0.id.prefix($0.id.count == 64 ? 12 : 64))) },
            .init("SUBJECT", \.subject), .init("SCOPES", \.scopes).optional(priority: 1),
            .init("STATE") { .string(StatusText.cell($0.state, blockedBy: $0.blockedBy, in: format)) },
            .maker { ($0.createdByName, $0.createdBy) }.optional(),
            .init("EXPIRES", \.expiresAt).shortened(to: .date).optional(priority: 2), .lastUse().optional(priority: 1),
        ]
    }
}
