import ArgumentParser
import HTTP
import JOSE

struct AuthorityCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "authority", abstract: "CAs whose client certificates are trusted.",
        subcommands: [List.self, Add.self, Show.self, Edit.self, Remove.self, ImportCRL.self, FetchCRL.self])
}

extension AuthorityCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "The authorities, and when their CRLs are due.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().get("/1.0/authorities?recursion=1"),
                columns: [
                    .init("FINGERPRINT") { $0["fingerprint"]?.stringValue.map { .string(String($0.prefix(12))) } },
                    .init("NAME", "name"), .init("TYPE", "type"), .init("RESTRICTED", "restricted"), .init("PROJECTS", "projects"),
                    .init("CRL NUMBER") { $0["crl"]?["number"] }, .init("REVOKED") { $0["crl"]?["entries"] },
                    .init("NEXT UPDATE") { $0["crl"]?["next_update"] }, .init("OVERDUE", "crl_overdue"),
                    .init("FETCHED FROM", "crl_url"), .init("LAST FETCH") { $0["crl_fetch"]?["error"]?.stringValue.map { .string($0) } ?? $0["crl_fetch"]?["succeeded_at"] },
                ])
        }
    }

    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Trust a CA: its client certificates are accepted on every member.")
        @Argument(help: "The CA certificate's file.", completion: .file()) var file: String
        @Option(help: "For people. Default: the certificate's common name.") var name: String?
        @Option(help: "Of its clients: client, or metrics.") var type = "client"
        @Option(help: "For people.") var description: String?
        @Option(help: "refuse or warn: its certificates, when its CRL is past nextUpdate or missing.") var crlOverdue = "refuse"
        @OptionGroup var source: ListSource
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            var body: JSONObject = [
                "type": .string(type), "certificate": .string(try FileArgument.authority(file)), "crl_overdue": .string(crlOverdue),
            ]
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            try source.write(to: &body)
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            let answer = try await remote.post("/1.0/authorities", body)
            if let warning = answer["warning"]?.stringValue { Terminal.error("WARNING: \(Table.printable(warning))") }
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(abstract: "Change the given fields of an authority. Its certificate and its type never change.")
        @Argument(help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("authorities")) var fingerprint: String
        @Option(help: "A new name.") var name: String?
        @Option(help: "A new description.") var description: String?
        @Option(help: "refuse or warn: its certificates, when its CRL is past nextUpdate or missing.") var crlOverdue: String?
        @OptionGroup var source: ListSource
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            body["crl_overdue"] = crlOverdue.map(JSON.string)
            try source.write(to: &body)
            conditions.write(to: &body)
            guard !body.members.isEmpty else {
                throw .usage(
                    "nothing to change: give --name, --description, --restricted, --no-restricted, --projects, --crl-overdue, --crl-url or --crl-refresh")
            }
            let remote = try connection.remote()
            let target = try await AuthorityArgument.target(fingerprint, remote)
            if conditions.projects != nil { conditions.warnIfUnrestricted(try await remote.get(target)) }
            _ = try await remote.patch(target, body)
        }
    }

    /// From where, and how often, the leader fetches the CRL.
    struct ListSource: ParsableArguments {
        @Option(help: "http://HOST[:PORT]/PATH, from where the leader fetches the CRL; empty for none.") var crlUrl: String?
        @Option(help: "From one fetch to the next: seconds, or with a unit, 10s to 7d. Default: 1h.") var crlRefresh: String?

        func write(to body: inout JSONObject) throws(CommandFailure) {
            body["crl_url"] = crlUrl.map(JSON.string)
            if let crlRefresh { body["crl_refresh_seconds"] = .integer(try Lifetime.seconds(crlRefresh, option: "--crl-refresh")) }
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "One authority.")
        @Argument(help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("authorities")) var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            connection.format.show(try await remote.get(try await AuthorityArgument.target(fingerprint, remote)))
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(abstract: "End the trust in a CA. Its CRL goes too; entries of its certificates stay.")
        @Argument(help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("authorities")) var fingerprint: String
        @Flag(help: "Also when its clients are then trusted by another CA, with more rights than before.") var force = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            _ = try await remote.delete(try await AuthorityArgument.target(fingerprint, remote) + (force ? "?force=true" : ""))
        }
    }

    struct ImportCRL: Verb {
        static let configuration = CommandConfiguration(
            commandName: "import-crl", abstract: "Put an authority's CRL in force, on every member.")
        @Argument(help: "The authority's name, or its fingerprint or the beginning of it.", completion: Completion.names("authorities")) var fingerprint: String
        @Argument(help: "The CRL's file, in DER or PEM.", completion: .file()) var file: String
        @OptionGroup var connection: ConnectionOptions

        static let bytesMax = 64 << 20

        func perform() async throws(CommandFailure) {
            let bytes = try FileArgument.read(file, bytesMax: Self.bytesMax)
            let remote = try connection.remote()
            let answer = try await remote.put(
                try await AuthorityArgument.target(fingerprint, remote) + "/crl", bytes, contentType: "application/pkix-crl")
            connection.format.show(answer)
        }
    }

    struct FetchCRL: Verb {
        static let configuration = CommandConfiguration(
            commandName: "fetch-crl", abstract: "Fetch an authority's CRL from its URL now, by the member that answers, and put it in force.")
        @Argument(help: "The authority's name, or its fingerprint or the beginning of it.", completion: Completion.names("authorities")) var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            connection.format.show(try await remote.postLong(try await AuthorityArgument.target(fingerprint, remote) + "/crl/fetch"))
        }
    }
}
