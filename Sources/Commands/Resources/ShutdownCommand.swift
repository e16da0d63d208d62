import ArgumentParser
import Bodies
import JOSE

/// `credence shutdown`.
struct ShutdownCommand: Verb {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "shutdown", abstract: "Stop the member that you connect to, as SIGTERM does.",
        discussion: """
            The command fails if the other voters would have no quorum. It returns when the member has begun \
            to stop. A supervisor, such as Kubernetes, may start the member again.
            """)

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote().withoutFailover
        // If the first member is already stopped, the command must not stop the next one.
        guard remote.members.count == 1 else {
            throw .usage(
                "this connection has several addresses; select the member to stop with --address, or with a remote for its address alone"
            )
        }
        let name: String = try await remote.server().environment?.serverName ?? remote.name
        // The member offers shutdown through its Filecoin-compatible JSON-RPC API.
        _ = try await remote.rpc("Filecoin.Shutdown", [])
        if let text: String = connection.format.text(of: ["member": .string(name)]) { return Terminal.out(text) }
        Terminal.error("\(Table.printable(name)) is stopping")
    }
}
