import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation

struct AuthorityCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "authority", abstract: "Manage the certificate authorities (CAs) that are trusted to issue client certificates.",
        subcommands: [List.self, Add.self, Show.self, Edit.self, Remove.self, ImportCRL.self, FetchCRL.self], aliases: ["ca"])

    static var overdueHelp: ArgumentHelp {
        "What to do when the CA's CRL is overdue or missing: refuse (reject the CA's certificates), warn, or ignore-delta (like refuse, but a delta CRL may be missing). A CRL counts as missing if the CA has a CRL URL, or if its previous key or another CA in the chain has a CRL."
    }
}

extension AuthorityCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List trusted CAs and the status of their certificate revocation lists (CRLs).")
        @OptionGroup var connection: ConnectionOptions

        /// Scripts read the headings of a piped table.
        private func onTerminal(_ heading: String) -> String? { Terminal.isOutputTerminal ? heading : nil }

        func perform() async throws(CommandFailure) {
            let authorities = try await connection.remote().getAll("/1.0/authorities?recursion=1", of: AuthorityFields.self)
            // Only these columns tell two certificates of one CA apart.
            let renewalPriority: Int = authorities.contains { $0.siblings?.isEmpty == false } ? 4 : 0
            connection.format.show(
                authorities,
                columns: [
                    .init("FINGERPRINT") { .string(String($0.fingerprint.prefix(12))) },
                    .init("NAME", \.name), .init("TYPE", \.type).optional(), .init("RESTRICTED", \.restricted).optional(priority: 3), .init("PROJECTS", \.projects).optional(priority: 2),
                    .init("CRL NUMBER") { $0.crl?[\.number] }.optional(), .init("REVOKED", heading: onTerminal("CRL ENTRIES")) { $0.crl.map { .integer($0.entries + ($0.keptEntries ?? 0)) } }.optional(priority: 1),
                    .init("NEXT UPDATE") { $0.crl?[\.nextUpdate] }.shortened(to: .date).optional(priority: 1), .init("OVERDUE", \.crlOverdue, heading: onTerminal("IF OVERDUE")).optional(priority: 1),
                    .init("FETCHED FROM", \.crlURL, heading: "CRL URL").optional(), .init("LAST FETCH") { $0.crlFetch?.error.map(JSON.string) ?? $0.crlFetch?[\.succeededAt] }.shortened(to: .date).optional(),
                    .init("STATUS", \.status), .init("CRL", \.crlStatus), .init("ACCEPTED UNTIL", \.acceptedUntil).shortened(to: .date),
                    .init("EXPIRES", \.expiresAt).shortened(to: .date).optional(priority: renewalPriority), .init("SERIAL") { $0.details[\.serial] }.optional(),
                ])
            guard connection.format == .table else { return }
            let warnings: [String] = authorities.flatMap { authority in
                (authority.problems ?? []).map { "WARNING: CA \"\(authority.name)\": \($0.detail)." }
            }
            for warning in Set(warnings).sorted() { Terminal.error(Table.printable(warning)) }
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change the settings of a trusted CA.",
            discussion: "Only the options that you pass are changed. The certificate and the type cannot be changed.")
        @Argument(help: "Name, fingerprint or fingerprint prefix of the CA.", completion: Completion.names("authorities")) var fingerprint: String
        @Option(help: "New name.") var name: String?
        @Option(help: "New description.") var description: String?
        @Option(help: AuthorityCommand.overdueHelp) var crlOverdue: String?
        @OptionGroup var source: ListSource
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<AuthorityChangeFields>()
            body.name = name
            body.description = description
            body.crlOverdue = crlOverdue
            (body.crlURL, body.crlRefreshSeconds) = (source.crlUrl, try source.refreshSeconds())
            body.crlCA = try source.crlCA.map(FileArgument.certificateBundle)
            (body.restricted, body.projects) = (try conditions.restriction(), conditions.projectNames)
            guard !body.object.isEmpty else {
                throw .usage(
                    "nothing to change; pass --name, --description, --restricted, --admin, --project, --crl-overdue, --crl-url, --crl-ca or --crl-refresh")
            }
            let remote = try connection.remote()
            let target = try await AuthorityArgument.target(fingerprint, remote)
            change.report(try await remote.call(.patch, change.target(target), body: body.object, timeout: Remote.uploadTimeout))
        }
    }

    /// From where, and how often, the leader fetches the CRL.
    struct ListSource: ParsableArguments {
        @Option(help: "HTTP or HTTPS URL from which the leader fetches the complete CRL. The command tries it immediately. An empty value turns fetching off.") var crlUrl: String?
        @Option(help: "Interval between CRL fetches, in seconds or with a unit (10s to 7d). Default: 1h.") var crlRefresh: String?
        @Option(help: "CA certificate file for the CRL's HTTPS server, if the system CAs do not trust it.", completion: .file()) var crlCA: String?

        func refreshSeconds() throws(CommandFailure) -> Int64? {
            try crlRefresh.map { (text) throws(CommandFailure) in try Lifetime.seconds(text, option: "--crl-refresh") }
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show a trusted CA.")
        @Argument(help: "Name, fingerprint or fingerprint prefix of the CA.", completion: Completion.names("authorities")) var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            var authority = try await remote.get(try await AuthorityArgument.target(fingerprint, remote))
            if connection.format == .table, var object = authority.objectValue, let problems = object["problems"]?.arrayValue {
                object["problems"] = .array(problems.map { SuggestedCommands.completed(in: $0) })
                authority = .object(object)
            }
            CertificateText.show(authority, connection.format)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Stop trusting a CA certificate.",
            discussion: "If the CA was renewed with the same key, its other certificate takes over the CRL and its URL. Certificates in the CRL stay revoked. Certificates from this CA that have their own entry in the trust store keep that entry.")
        @Argument(help: "Name, fingerprint or fingerprint prefix of the CA.", completion: Completion.names("authorities")) var fingerprint: String
        @Flag(help: "Remove the CA even if its clients would then get more access through another trusted CA.") var force = false
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let target = try await AuthorityArgument.target(fingerprint, remote) + (force ? "?force=true" : "")
            change.report(try await remote.delete(change.target(target)))
        }
    }

    struct FetchCRL: Verb {
        static let configuration = CommandConfiguration(
            commandName: "fetch-crl", abstract: "Fetch the CRL of a trusted CA from its URL now and import it.",
            discussion: "The member that you connect to downloads the CRL.")
        @Argument(help: "Name, fingerprint or fingerprint prefix of the CA.", completion: Completion.names("authorities")) var fingerprint: String
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let target = change.target(try await AuthorityArgument.listTarget(fingerprint, remote) + "/fetch")
            connection.format.show(change.report(try await remote.postLong(target)))
        }
    }
}
