import ArgumentParser
import Bodies
import Crypto
import HTTP
import HTTPTypes
import Health
import Intake
import JOSE
import Notation
import TLS

struct ClusterCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Manage cluster members, the server certificate and the cluster CA.",
        groupedSubcommands: [
            CommandGroup(name: "Inspect", subcommands: [List.self, Show.self, Status.self, Top.self, Wait.self]),
            CommandGroup(name: "Add and remove members", subcommands: [Add.self, Remove.self, DeclareGoneCommand.self, ListTokens.self, RevokeToken.self]),
            CommandGroup(name: "Maintain", subcommands: [Role.self, Rename.self, Address.self, Transfer.self, SetTime.self]),
            CommandGroup(
                name: "Certificates and secrets",
                subcommands: [Certificate.self, UpdateCertificate.self, RotateAuthority.self, RotateEncryptionKey.self, RotateSecretsCommand.self]),
        ])
}

extension ClusterCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List cluster members.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().getAll("/1.0/cluster/members?recursion=1", of: MemberFields.self),
                columns: [
                    .init("NAME", \.serverName), .init("URL", \.url), connection.format == .csv ? .init("ROLES", \.roles) : .init("ROLE", Self.role),
                    .init("STATE", \.status), .init("MESSAGE", \.message).optional(),
                ])
        }

        /// Uses the terms of `cluster status`. The field `roles` has those of Incus.
        static func role(of member: Body<MemberFields>) -> JSON? {
            guard member.database else { return .string(member.verifier ? "verifier" : "replica") }
            return .string(member.roles.contains("database-leader") ? "voter (leader)" : "voter")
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
            let status = try await connection.remote().status()
            switch connection.format {
            case .json, .yaml: return Terminal.out(connection.format.text(of: status.json) ?? "")
            case .csv: break
            case .table: Self.headlines(status).forEach(Terminal.out)
            }
            connection.format.show(status.members, columns: Self.columns)
        }

        /// The log in one line, and a line for each thing that keeps the asked member from its work.
        static func headlines(_ status: Body<ClusterStatusFields>) -> [String] {
            let log = "leader \(Table.cell(status[\.leader])), term \(status.term), commit index \(status.commitIndex), applied index \(status.appliedIndex)"
            let troubles = [("halted", status.halted), ("out of service", status.outOfService), ("storage trouble", status.storageTrouble)]
            let copy = status.testCopy == true ? ["this cluster is a test copy"] : []
            return [log] + copy + troubles.compactMap { name, trouble in trouble.map { "\(name): \(Table.printable($0))" } }
        }

        static var columns: [Table.Column<Body<MemberStatusFields>>] {
            [
                .init("NAME", \.name), .init("ROLE", \.role), .init("LEADER", \.leader), .init("STATE", \.state),
                .init("MATCH", \.matchIndex, heading: "RAFT INDEX").optional(), .init("LAG", \.lag), .init("AGE MS", \.ageMs).optional(priority: 1),
                .init("SKEW MS", \.clockSkewMs, heading: "CLOCK SKEW MS").optional(),
                .init("VERSION", \.version),
                .init("CERTIFICATE UNTIL", heading: "CERT EXPIRES") { $0.certificateExpiresAt.map { .string(String(RFC3339.text($0).prefix(10))) } }.optional(),
                .init("ADDRESSES", \.addresses).optional(priority: 2),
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
        private func answer(of remote: Remote) async -> Result<Body<ClusterStatusFields>, CommandFailure> {
            do throws(CommandFailure) {
                return .success(try await remote.status())
            } catch {
                return .failure(error)
            }
        }

        private func show(_ answer: Result<Body<ClusterStatusFields>, CommandFailure>) {
            let clear = Terminal.isOutputTerminal && connection.format == .table ? "\u{1B}[H\u{1B}[2J" : ""
            switch answer {
            case .failure(let failure):
                Terminal.outOrEnd(connection.format.text(of: ["error": .string(failure.message)]) ?? "\(clear)\(failure.message)")
            case .success(let status):
                if let text = connection.format.text(of: status.json) { return Terminal.outOrEnd(text) }
                let table = Table(Status.columns, rows: status.members).text(Terminal.outputStyle, width: Terminal.outputWidth)
                Terminal.outOrEnd(clear + (Status.headlines(status) + [table]).joined(separator: "\n"))
            }
        }
    }

    struct SetTime: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Reset the log's time after fast clocks have timestamped changes in the future.",
            discussion: """
                `credence doctor` reports when this is needed. Correct the system clocks first. This command \
                invalidates all existing tokens, including API keys, join tokens and enrollment tokens, because they may \
                be timestamped in the future. It also replaces the signing keys.
                """)
        @Flag(help: "Do not prompt for confirmation.") var yes = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let status = try await remote.status()
            guard let time = status.time.map(RFC3339.text) else { throw .refused("this member cannot determine the cluster time; correct its clock first (see `credence doctor`)") }
            try await LossPreview.ofRevokingEverything(before: nil, at: remote).asPermanent.confirm(yes: true, at: remote)
            if !yes { try await remote.ask("Set the time to \(time) and invalidate all existing tokens and API keys?") }
            _ = try await remote.post("/1.0/cluster/time", [:])
            Terminal.error("the log's time has been reset; issue new tokens with `credence token create`")
        }
    }

    struct Transfer: Verb {
        static let configuration = CommandConfiguration(abstract: "Transfer leadership to another voter and print the new leader's name.")
        @Argument(help: "Voter that becomes the leader. Default: the most up-to-date voter.") var member: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let answer = try await connection.remote().post("/1.0/cluster/leader", Body<LeaderRequestFields> { $0.member = member }.object)
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            Terminal.out(try answer.decoded(as: LeaderFields.self).leader)
        }
    }

    struct Role: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Set whether a member votes in Raft.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Argument(help: "New role: voter, replica (never votes), or automatic (becomes a voter when one is needed).") var role: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().patch(ClusterCommand.path(name), Body<MemberChangeFields> { $0.role = role }.object)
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
            let before = try await remote.status().members
            guard let member = before.first(where: { $0.name == name }) else {
                return try await removePreviousVerifier(remote)
            }
            if member.role != "verifier", let warning = try await remote.get(ClusterCommand.path(name), as: MemberFields.self).removalWarning {
                Terminal.error("WARNING: \(Table.printable(warning))")
            }
            if !yes { try await remote.ask("Remove \(name) from the cluster? Its data directory cannot be used afterwards.") }
            _ = try await remote.delete(ClusterCommand.path(name))
            guard member.role != "verifier" else { return Terminal.error("removed \(name). It was a verifier and held none of the cluster's keys") }
            Terminal.error("removed \(name). Its disk still contains the cluster's keys. If that machine may be compromised, first replace any cluster secret (--cluster-secret-file) on all members, because the machine can rejoin with it. Then run `credence cluster rotate-secrets`")
            // The member that answered may be the one that is gone.
            guard let members = try? await remote.status().members else { return }
            let voters = members.count { $0.role == "voter" }
            if voters > 0, voters < 3, voters.isMultiple(of: 2) {
                Terminal.error("\(voters) voters remain, so the cluster loses its quorum if one fails. Add a member: `credence cluster add NAME`")
            }
        }

        /// The member list lacks a verifier that has not followed a restore or a recovery.
        private func removePreviousVerifier(_ remote: Remote) async throws(CommandFailure) {
            if !yes, Terminal.isInteractive { try await remote.ask("\(Table.printable(name)) is not a member. If it is a verifier from before a restore or a recovery, remove it?") }
            do throws(CommandFailure) {
                _ = try await remote.delete(ClusterCommand.path(name))
            } catch {
                guard error.code == .memberUnknown else { throw error }
                throw .notFound("Cluster member not found; see `credence cluster list`")
            }
            Terminal.error("removed \(name). It was a verifier from before a restore or a recovery, and cannot join again automatically")
        }
    }

    struct Rename: Verb {
        static let configuration = CommandConfiguration(abstract: "Rename a member.")
        @Argument(help: "Name of the member.", completion: Completion.names("members")) var name: String
        @Argument(help: "New name of the member.") var newName: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().post(ClusterCommand.path(name), Body<MemberRenameFields> { $0.serverName = newName }.object)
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
            _ = try await connection.remote().patch(ClusterCommand.path(name), Body<MemberChangeFields> { $0.addresses = addresses }.object)
            Terminal.error("set the addresses of \(name) to \(addresses.joined(separator: ", "))")
        }
    }

    fileprivate static func path(_ name: String) -> String { "/1.0/cluster/members/\(PercentEncoding.encode(name))" }
}
