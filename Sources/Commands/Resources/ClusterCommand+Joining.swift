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

extension ClusterCommand {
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
        @Flag(
            help:
                "Add a verifier: a member that only verifies tokens for services on its own machine. It receives no cluster secrets and cannot make changes."
        )
        var verifier = false
        @Option(help: "Let this many machines join with the same token. They never vote, and are named NAME-ID.")
        var replicas: Int64?
        @Flag(
            help:
                "With --verifier, create a token for sidecars and autoscaling. It works until it is revoked, and each verifier is forgotten when it stops. --replicas then limits how many run at once (default: 100)."
        )
        var ephemeral: Bool = false
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard verifier || !ephemeral else { throw .usage("--ephemeral needs --verifier") }
            let exists = try await existing.skips("a member or join token named \(name)", connection.format) {
                () async throws(CommandFailure) in
                let resources = try ExistingResources(remote: connection.remote())
                if let member = try await resources.member(named: name) { return member }
                return try await resources.unusedToken(for: name) { $0.serverName }
            }
            if exists { return }
            let token = try Self.joinToken(of: try await operation(connection.remote()))
            let expiresAt = RFC3339.text(token.expiresAt)
            if let text = connection.format.text(of: Self.json(of: token)) { return Terminal.out(text) }
            if ephemeral {
                Terminal.error(
                    "this join token is shown only once, and is valid until it is revoked. Start each verifier with: credence serve --join TOKEN --listen-loopback PORT"
                )
                return Terminal.out(token.text)
            }
            let joiners = replicas.map { "up to \($0) members named \(name)-ID" } ?? "\(name) (single use)"
            let extraOptions = verifier ? " --listen-loopback PORT" : ""
            Terminal.error(
                "join token for \(joiners), valid until \(expiresAt). On the new machine, pass --join TOKEN\(extraOptions) to credence init or credence serve."
            )
            Terminal.out(token.text)
            if !verifier, let advice = await Self.advice(connection) { Terminal.error(advice) }
        }

        /// Creates the join token, which the API represents as an operation.
        private func operation(_ remote: Remote) async throws(CommandFailure) -> Body<OperationFields> {
            let body = Body<JoinTokenRequestFields> {
                $0.serverName = name
                $0.verifier = verifier ? true : nil
                $0.replicas = replicas
                $0.ephemeral = ephemeral ? true : nil
            }
            return try await remote.post("/1.0/cluster/members", body.object).decoded(as: OperationFields.self)
        }

        /// A member can join even if the server certificate does not cover its address. Clients that verify the host name
        /// then cannot connect to it.
        private static func advice(_ connection: ConnectionOptions) async -> String? {
            guard let remote = try? connection.remote(), let server = try? await remote.server(),
                let status = try? await remote.status()
            else { return nil }
            let missing = ServerNames.missing(in: server.json, of: status.json)
            return missing.isEmpty
                ? "after the member has joined, run `credence doctor` to check that the server certificate covers its address"
                : "the server certificate does not cover \(missing.joined(separator: ", ")); after all members have joined, run `credence cluster update-certificate --reset`"
        }

        fileprivate static func json(of token: JoinToken) -> JSON {
            [
                "name": .string(token.serverName), "token": .string(token.text),
                "expires_at": .string(RFC3339.text(token.expiresAt)),
            ]
        }

        /// As in Incus, the client assembles the token from the operation's metadata.
        static func joinToken(of operation: Body<OperationFields>) throws(CommandFailure) -> JoinToken {
            let metadata = operation.metadata
            guard let name = metadata.serverName, let expiresAt = metadata.expiresAt
            else {
                throw .refused(
                    "the member's response does not contain a join token; check that the CLI and the member run the same version"
                )
            }
            return JoinToken(
                serverName: name, fingerprint: metadata.fingerprint, addresses: metadata.addresses,
                secret: metadata.secret, expiresAt: expiresAt,
                isForVerifiers: metadata.verifier == true, isEphemeral: metadata.ephemeral == true)
        }
    }

    struct ListTokens: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List the join tokens that are still valid, or print one of them again.")
        @Argument(help: "Name of the new member. If given, only its join token is printed.") var name: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            // Only join tokens have a server name. The other operations are enrollment tokens.
            let operations = try await connection.remote().operations().filter { $0.metadata.serverName != nil }
            if let name { return try showToken(for: name, among: operations) }
            connection.format.show(
                operations,
                columns: [
                    .init("NAME") { $0.metadata[\.serverName] }, .init("ID", \.id).optional(),
                    .init("EXPIRES") { $0.metadata.ephemeral == true ? "never" : $0.metadata[\.expiresAt] },
                    .init("USES LEFT") { Self.usesLeft($0.metadata) },
                    .init("VERIFIER") { $0.metadata[\.verifier] ?? false },
                ])
        }

        private func showToken(for name: String, among operations: [Body<OperationFields>]) throws(CommandFailure) {
            guard let operation = operations.first(where: { $0.metadata.serverName == name }) else {
                throw .notFound("there is no join token for \(name); see `credence cluster list-tokens`")
            }
            guard operation.metadata.ephemeral != true else {
                throw .refused("a token for ephemeral verifiers is shown only once; create one with another name")
            }
            guard !operation.metadata.secret.isEmpty else { throw .tokenSecretUnavailable }
            let token = try Add.joinToken(of: operation)
            Terminal.out(connection.format.text(of: Add.json(of: token)) ?? token.text)
        }

        private static func usesLeft(_ metadata: Body<OperationMetadataFields>) -> JSON {
            if metadata.ephemeral == true { return .string("\(metadata.replicas ?? 0) at once") }
            return metadata[\.replicas] ?? 1
        }
    }

    struct RevokeToken: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a join token, and stop the ephemeral verifiers that use it.")
        @Argument(help: "Member name that the join token was created for.") var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let operations = try await remote.operations()
            guard let id = operations.first(where: { $0.metadata.serverName == name })?.id
            else { throw .notFound("there is no join token for \(name); see `credence cluster list-tokens`") }
            _ = try await remote.delete("/1.0/operations/\(PercentEncoding.encode(id))")
            Terminal.error("revoked the join token for \(name)")
        }
    }
}

extension CommandFailure {
    /// A member returned a join token or an enrollment token without its secret.
    static let tokenSecretUnavailable: CommandFailure = .refused(
        "the token is still valid but cannot be shown again, because it was created before the cluster's encryption key was rotated or by an older version"
    )
}
