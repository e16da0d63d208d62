import API
import ArgumentParser
import Cluster
import Crypto
import HTTP
import HTTPTypes
import JOSE
import Notation
import TLS

struct ClusterCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Manage cluster members, the server certificate and the cluster CA.",
        groupedSubcommands: [
            CommandGroup(name: "Inspect", subcommands: [List.self, Show.self, Status.self, Top.self]),
            CommandGroup(name: "Add and remove members", subcommands: [Add.self, Remove.self, ListTokens.self, RevokeToken.self]),
            CommandGroup(name: "Maintain", subcommands: [Role.self, Rename.self, Address.self, Transfer.self, SetTime.self]),
            CommandGroup(
                name: "Certificates and secrets",
                subcommands: [Certificate.self, UpdateCertificate.self, RotateAuthority.self, RotateEncryptionKey.self, RotateDataKey.self, RotateSecretsCommand.self]),
        ])
}

extension ClusterCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List cluster members.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().get("/1.0/cluster/members?recursion=1"),
                columns: [
                    .init("NAME", "server_name"), .init("URL", "url"), connection.format == .csv ? .init("ROLES", "roles") : .init("ROLE", Self.role),
                    .init("STATE", "status"), .init("MESSAGE", "message"),
                ])
        }

        /// Uses the terms of `cluster status`. The field `roles` has those of Incus.
        static func role(of member: JSON) -> JSON? {
            guard member["database"] == true else { return .string(member["verifier"] == true ? "verifier" : "replica") }
            return .string(member["roles"]?.texts.contains("database-leader") == true ? "voter (leader)" : "voter")
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show a cluster member.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().get("/1.0/cluster/members/\(PercentEncoding.encode(name))"))
        }
    }

    struct Status: Verb {
        static let configuration = CommandConfiguration(abstract: "Show the Raft leader and each member's replication status.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let status = try await connection.remote().get("/1.0/cluster/status")
            switch connection.format {
            case .json, .yaml: return Terminal.out(connection.format.text(of: status) ?? "")
            case .csv: break
            case .table: Self.headlines(status).forEach(Terminal.out)
            }
            connection.format.show(status["members"] ?? .array([]), columns: Self.columns)
        }

        /// The log in one line, and a line for each thing that keeps the asked member from its work.
        static func headlines(_ status: JSON) -> [String] {
            let log = "leader \(Table.cell(status["leader"])), term \(Table.cell(status["term"])), commit index \(Table.cell(status["commit_index"])), applied index \(Table.cell(status["applied_index"]))"
            let troubles = ["halted", "out_of_service", "storage_trouble"].compactMap { name in
                status[name]?.stringValue.map { "\(name.replacing("_", with: " ")): \(Table.printable($0))" }
            }
            return [log] + troubles
        }

        static var columns: [Table.Column] {
            [
                .init("NAME", "name"), .init("ROLE", "role"), .init("LEADER", "leader"), .init("STATE", "state"),
                .init("MATCH", "match_index", heading: "RAFT INDEX"), .init("LAG", "lag"), .init("AGE MS", "age_ms"),
                .init("SKEW MS", "clock_skew_ms", heading: "CLOCK SKEW MS"),
                .init("VERSION", "version"),
                .init("CERTIFICATE UNTIL", heading: "CERT EXPIRES") { $0["certificate_expires_at"]?.stringValue.map { .string(String($0.prefix(10))) } },
                .init("ADDRESSES", "addresses"),
            ]
        }
    }

    struct Top: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Refresh the output of `cluster status` until interrupted.")
        @Option(help: "Seconds between refreshes.") var interval = 1
        @Option(help: "Exit after this many refreshes. 0 means no limit.") var count = 0
        @OptionGroup var connection: ConnectionOptions

        private static let intervals = 1...3_600

        func perform() async throws(CommandFailure) {
            guard Self.intervals.contains(interval), count >= 0 else {
                throw .usage("--interval must be \(Self.intervals.lowerBound) to \(Self.intervals.upperBound) seconds, and --count must be 0 or more")
            }
            let remote = try connection.remote()
            var shown = 0
            while true {
                show(await answer(of: remote))
                shown += 1
                if shown == count { return }
                try? await Task.sleep(for: .seconds(interval))
            }
        }

        /// A member that cannot be reached may be back at the next turn: its silence is what somebody watches for.
        private func answer(of remote: Remote) async -> Result<JSON, CommandFailure> {
            do throws(CommandFailure) {
                return .success(try await remote.get("/1.0/cluster/status"))
            } catch {
                return .failure(error)
            }
        }

        private func show(_ answer: Result<JSON, CommandFailure>) {
            let clear = Terminal.isOutputTerminal && connection.format == .table ? "\u{1B}[H\u{1B}[2J" : ""
            switch answer {
            case .failure(let failure):
                Terminal.outOrEnd(connection.format.text(of: ["error": .string(failure.message)]) ?? "\(clear)\(failure.message)")
            case .success(let status):
                if let text = connection.format.text(of: status) { return Terminal.outOrEnd(text) }
                let table = Table(Status.columns, rows: status["members"]?.arrayValue ?? []).text(Terminal.outputStyle, width: Terminal.outputWidth)
                Terminal.outOrEnd(clear + (Status.headlines(status) + [table]).joined(separator: "\n"))
            }
        }
    }

    struct Certificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Print the cluster's server (TLS) certificate in PEM format, for clients to trust.",
            discussion: """
                Example:
                  credence cluster certificate --authority
                """)

        @Flag(help: "Print the certificate of the CA that signed it instead, for clients that only trust CAs (nginx, HAProxy).") var authority = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let environment = try await connection.remote().get("/1.0")["environment"]
            // In an overlap there are two CAs, and who trusts both notices nothing when it ends.
            let names = authority ? ["certificate_authority", "certificate_authority_next"] : ["certificate"]
            let texts = names.compactMap { environment?[$0]?.stringValue }.filter { !$0.isEmpty }
            guard !texts.isEmpty else {
                throw .refused("the member returns its certificate only to authenticated callers; pass --token, or run this command as root on a member's machine")
            }
            let pem = texts.map(PEMText.withoutNewlineAtEnd).joined(separator: "\n")
            Terminal.out(connection.format.text(of: ["certificate": .string(pem + "\n")]) ?? pem)
        }
    }

    struct UpdateCertificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Replace the server (TLS) certificate on all members.",
            discussion: """
                Install your own certificate, or use --reset to get a new one from the cluster CA. Clients that \
                pinned the previous certificate must be updated to trust the new one. Credence does not renew a \
                certificate that you supply.

                Example:
                  credence cluster update-certificate fullchain.pem key.pem
                """)
        @Argument(help: "Certificate file, including any intermediate certificates.", completion: .file()) var certificate: String?
        @Argument(help: "Private key file. It can be the same file as the certificate.", completion: .file()) var key: String?
        @Flag(help: "Issue a new certificate from the cluster CA that covers the issuer URL and the addresses of all members.") var reset = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let shown: String
            if reset {
                guard certificate == nil else { throw .usage("pass either --reset or a certificate and its key, not both") }
                _ = try await remote.delete("/1.0/cluster/certificate")
                shown = try await remote.get("/1.0")["environment"]?["certificate_fingerprint"]?.stringValue ?? ""
            } else {
                guard let certificate, let key else { throw .usage("pass a certificate and its key, or --reset") }
                let identity = try Self.identity(certificate, key)
                _ = try await remote.call(
                    .put, "/1.0/cluster/certificate",
                    body: [
                        "cluster_certificate": .string(identity.chain.map(\.pem).joined()),
                        "cluster_certificate_key": .string(FileArgument.pem(identity.key)),
                    ])
                // No second request: --fingerprint or --ca may not match the new certificate.
                shown = identity.chain[0].fingerprint
            }
            Terminal.error("all members now present the new certificate, which has this fingerprint:")
            Terminal.out(connection.format.text(of: ["fingerprint": .string(shown)]) ?? shown)
        }

        /// Files that do not fit are refused; nothing is wrong with how the command was written.
        private static func identity(_ certificate: String, _ key: String) throws(CommandFailure) -> TLSIdentity {
            do throws(CommandFailure) {
                return try ClientIdentity.read(certificate: certificate, key: key)
            } catch {
                throw .refused(error.message)
            }
        }
    }

    struct RotateAuthority: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Rotate the cluster CA, with an overlap period for updating clients.",
            discussion: """
                The new CA issues all member and client certificates from now on. During the overlap, members \
                keep presenting a server certificate from the old CA. Use that time to give clients the output \
                of `credence cluster certificate --authority`, which contains both CAs. When the overlap ends, \
                members automatically switch to a server certificate from the new CA, and the old CA is deleted.
                """)
        @Option(help: "Time until the old CA is deleted (12h, 7d), at most 90d. A number without a unit means days.") var overlap = "30"
        @Flag(help: "End the current overlap now.") var end = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let answer: JSON
            if end {
                answer = try await remote.delete("/1.0/cluster/authority/former")
            } else {
                let seconds = try Int64(overlap) == nil ? Lifetime.seconds(overlap, option: "--overlap") : Lifetime.seconds(overlap + "d", option: "--overlap")
                guard (0...(90 * 86_400)).contains(seconds) else { throw .usage("--overlap must be 0 to 90 days") }
                answer = try await remote.post("/1.0/cluster/authority", ["overlap_seconds": .integer(seconds)])
            }
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            if let until = answer["former"]?["overlap_ends_at"]?.stringValue {
                Terminal.error("give clients the output of `credence cluster certificate --authority` before \(until). Members then switch to a server certificate from the new CA, which has this fingerprint:")
            } else {
                Terminal.error("members now present a server certificate from the new CA, which has this fingerprint:")
            }
            Terminal.out(answer["fingerprint"]?.stringValue ?? "")
        }
    }

    struct RotateEncryptionKey: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Re-encrypt all cluster secrets with a new key that only current members receive.",
            discussion: """
                Run this after removing a member whose disk may be compromised. That disk cannot decrypt \
                anything that is encrypted from now on. It still contains the existing signing keys, so also \
                replace them with `credence key rotate` and `credence revoke key`.
                """)
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().post("/1.0/cluster/data-key", [:])
            Terminal.error("rotated the encryption key and re-encrypted all cluster secrets")
        }
    }

    /// The same under its first name.
    struct RotateDataKey: Verb {
        static let configuration = CommandConfiguration(abstract: "Alias for `cluster rotate-encryption-key`.", shouldDisplay: false)
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var command = RotateEncryptionKey()
            command.connection = connection
            try await command.perform()
        }
    }

    struct SetTime: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Reset the log's time after fast clocks have timestamped changes in the future.",
            discussion: """
                `credence doctor` reports when this is needed. Correct the system clocks first. This command \
                invalidates all existing tokens, including join tokens and enrollment tokens, because they may \
                be timestamped in the future. It also replaces the signing keys.
                """)
        @Flag(help: "Do not prompt for confirmation.") var yes = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let status = try await remote.get("/1.0/cluster/status")
            guard let time = status["time"]?.stringValue else { throw .refused("this member cannot determine the cluster time; correct its clock first (see `credence doctor`)") }
            if !yes { try Terminal.confirm("Set the time to \(time) and invalidate all existing tokens?") }
            _ = try await remote.post("/1.0/cluster/time", [:])
            Terminal.error("the log's time has been reset; issue new tokens with `credence token create`")
        }
    }

    struct Transfer: Verb {
        static let configuration = CommandConfiguration(abstract: "Transfer leadership to another voter and print the new leader's name.")
        @Argument(help: "Voter that becomes the leader. Default: the most up-to-date voter.") var member: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let body: JSONObject = member.map { ["member": .string($0)] } ?? [:]
            let answer = try await connection.remote().post("/1.0/cluster/leader", body)
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            Terminal.out(answer["leader"]?.stringValue ?? "")
        }
    }

    struct Role: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Set whether a member votes in Raft.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Argument(help: "New role: voter, replica (never votes), or automatic (becomes a voter when one is needed).") var role: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().patch(ClusterCommand.path(name), ["role": .string(role)])
            Terminal.error("set the role of \(name) to \(role); the leader applies role changes one member at a time (see `credence cluster status`)")
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Remove a member from the cluster, even if it is offline or the leader.",
            discussion: """
                The member's key can no longer authenticate to the cluster. If there is a replica, it is \
                promoted to replace a removed voter. The command fails if too few of the remaining voters are \
                reachable to form a quorum. The machine can rejoin, even under the same name, with an empty data \
                directory and a new join token.
                """)
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Flag(help: "Do not prompt for confirmation.") var yes = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let before = try await ClusterCommand.members(remote)
            guard let member = before.first(where: { $0["name"]?.stringValue == name }) else {
                throw .refused("Cluster member not found; see `credence cluster list`")
            }
            if !yes { try Terminal.confirm("Remove \(name) from the cluster? Its data directory cannot be used afterwards.") }
            _ = try await remote.delete(ClusterCommand.path(name))
            guard member["role"] != "verifier" else { return Terminal.error("removed \(name). It was a verifier and held none of the cluster's keys") }
            Terminal.error("removed \(name). Its disk still contains the cluster's keys. If that machine may be compromised, first replace any cluster secret (--cluster-secret-file) on all members, because the machine can rejoin with it. Then run `credence cluster rotate-secrets`")
            // The member that answered may be the one that is gone.
            guard let members = try? await ClusterCommand.members(remote) else { return }
            let voters = members.count { $0["role"]?.stringValue == "voter" }
            if voters > 0, voters < 3, voters.isMultiple(of: 2) {
                Terminal.error("\(voters) voters remain, so the cluster loses its quorum if one fails. Add a member: credence cluster add NAME")
            }
        }
    }

    struct Rename: Verb {
        static let configuration = CommandConfiguration(abstract: "Rename a member.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Argument(help: "New name of the member.") var newName: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().post(ClusterCommand.path(name), ["server_name": .string(newName)])
            Terminal.error("renamed \(name) to \(newName)")
        }
    }

    struct Address: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Update the addresses of a member that has moved.",
            discussion: "A member that is started with --advertise updates its addresses automatically.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Argument(help: "One or more HOST:PORT addresses, in order of preference.") var addresses: [String]
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let addresses = addresses.map { AddressText.normalized($0) }
            _ = try await connection.remote().patch(ClusterCommand.path(name), ["addresses": .strings(addresses)])
            Terminal.error("set the addresses of \(name) to \(addresses.joined(separator: ", "))")
        }
    }

    fileprivate static func path(_ name: String) -> String { "/1.0/cluster/members/\(PercentEncoding.encode(name))" }

    fileprivate static func members(_ remote: Remote) async throws(CommandFailure) -> [JSON] {
        try await remote.get("/1.0/cluster/status")["members"]?.arrayValue ?? []
    }

    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create a join token for a new member.",
            discussion: """
                Only the token is printed to standard output. Pass it to `credence init` or `credence serve` on \
                the new machine with --join.

                Example:
                  credence cluster add m2
                """)

        @Argument(help: "Name of the new member.") var name: String
        @Flag(help: "Add a verifier: a member that only verifies tokens for services on its own machine. It receives no cluster secrets and cannot make changes.")
        var verifier = false
        @Option(help: "Let this many machines join with the same token. They never vote, and are named NAME-ID.") var replicas: Int64?
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let exists = try await existing.skips("a member or join token named \(name)", connection.format) { () async throws(CommandFailure) in
                let resources = try ExistingResources(remote: connection.remote())
                if let member = try await resources.member(named: name) { return member }
                return try await resources.unusedToken(for: name) { $0["serverName"] }
            }
            if exists { return }
            let token = try Self.joinToken(of: try await operation(connection.remote()))
            let expiresAt = RFC3339.text(token.expiresAt)
            let shown: JSON = [
                "name": .string(token.serverName), "token": .string(token.text), "expires_at": .string(expiresAt),
            ]
            if let text = connection.format.text(of: shown) { return Terminal.out(text) }
            let whom = replicas.map { "up to \($0) members named \(name)-ID" } ?? "\(name) (single use)"
            Terminal.error("join token for \(whom), valid until \(expiresAt). On the new machine, run: credence init --join TOKEN\(verifier ? " --listen-loopback PORT" : "")")
            Terminal.out(token.text)
            if !verifier, let advice = await Self.advice(connection) { Terminal.error(advice) }
        }

        /// An older member ignores fields that it does not know, and its token would hand a verifier all keys.
        private func operation(_ remote: Remote) async throws(CommandFailure) -> JSON {
            var body: JSONObject = ["server_name": .string(name)]
            if verifier { body["verifier"] = true }
            body["replicas"] = replicas.map(JSON.integer)
            let operation = try await remote.post("/1.0/cluster/members", body)
            guard ["verifier", "replicas"].allSatisfy({ operation["metadata"]?[$0] == body[$0] }) else {
                _ = try? await remote.delete("/1.0/operations/\(PercentEncoding.encode(operation["id"]?.stringValue ?? ""))")
                throw .refused("this member's version does not support --verifier or --replicas; upgrade all members first")
            }
            return operation
        }

        /// Members join without it; clients that check the name of whom they talk to do not.
        private static func advice(_ connection: ConnectionOptions) async -> String? {
            guard let remote = try? connection.remote(), let server = try? await remote.get("/1.0"), let status = try? await remote.get("/1.0/cluster/status") else { return nil }
            let missing = ServerNames.missing(in: server, of: status)
            return missing.isEmpty
                ? "after the member has joined, run `credence doctor` to check that the server certificate covers its address"
                : "the server certificate does not cover \(missing.joined(separator: ", ")); after all members have joined, run: credence cluster update-certificate --reset"
        }

        /// The client builds the token's text, as Incus has it.
        static func joinToken(of operation: JSON) throws(CommandFailure) -> JoinToken {
            let metadata = operation["metadata"]
            guard let name = metadata?["serverName"]?.stringValue,
                let fingerprint = metadata?["fingerprint"]?.stringValue, let secret = metadata?["secret"]?.stringValue,
                let addresses = metadata?["addresses"]?.arrayValue?.compactMap(\.stringValue),
                let expiresAt = metadata?["expiresAt"]?.stringValue.flatMap({ RFC3339.seconds($0) })
            else { throw .refused("the member's response does not contain a join token; check that the CLI and the member run the same version") }
            return JoinToken(
                serverName: name, fingerprint: fingerprint, addresses: addresses, secret: secret, expiresAt: expiresAt,
                isForVerifiers: metadata?["verifier"] == true)
        }
    }

    struct ListTokens: Verb {
        static let configuration = CommandConfiguration(abstract: "List the join tokens that are still valid, or print one of them again.")
        @Argument(help: "Name of the new member. If given, only its join token is printed.") var name: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let operations = try await Self.operations(connection.remote())
            if let name {
                guard let operation = operations.first(where: { $0["metadata"]?["serverName"]?.stringValue == name }) else {
                    throw .refused("there is no join token for \(name); see `credence cluster list-tokens`")
                }
                guard operation["metadata"]?["secret"]?.stringValue != "" else {
                    throw .refused("the token is still valid but cannot be shown again, because it was created before the cluster's encryption key was rotated or by an older version")
                }
                let token = try Add.joinToken(of: operation)
                let shown: JSON = ["name": .string(name), "token": .string(token.text), "expires_at": .string(RFC3339.text(token.expiresAt))]
                return Terminal.out(connection.format.text(of: shown) ?? token.text)
            }
            connection.format.show(
                .array(operations),
                columns: [
                    .init("NAME") { $0["metadata"]?["serverName"] }, .init("ID", "id"),
                    .init("EXPIRES") { $0["metadata"]?["expiresAt"] }, .init("USES LEFT") { $0["metadata"]?["replicas"] ?? 1 },
                    .init("VERIFIER") { $0["metadata"]?["verifier"] ?? false },
                ])
        }

        static func operations(_ remote: Remote) async throws(CommandFailure) -> [JSON] {
            let byStatus = try await remote.get("/1.0/operations?recursion=1")
            return (byStatus["running"]?.arrayValue ?? []).filter { $0["metadata"]?["serverName"] != nil }
        }
    }

    struct RevokeToken: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke a join token.")
        @Argument(help: "Member name that the join token was created for.") var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let operations = try await ListTokens.operations(remote)
            guard let id = operations.first(where: { $0["metadata"]?["serverName"]?.stringValue == name })?["id"]?.stringValue
            else { throw .refused("there is no join token for \(name); see `credence cluster list-tokens`") }
            _ = try await remote.delete("/1.0/operations/\(PercentEncoding.encode(id))")
            Terminal.error("revoked the join token for \(name)")
        }
    }
}
