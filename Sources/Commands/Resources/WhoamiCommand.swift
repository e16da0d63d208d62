import ArgumentParser
import Bodies
import JOSE

/// `credence whoami`.
struct WhoamiCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "whoami", abstract: "Show the identity that the cluster sees for you.",
        discussion: "`credence token verify` shows the scopes of a token.")

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote()
        let server: Body<ServerFields> = try await remote.server()
        guard server.auth == "trusted", let name: JSON = server[\.authUserName] else {
            throw .refused(
                "\(remote.name) received no credential that is valid for its API; pass --token or --cert, or run `credence login`"
            )
        }
        connection.format.show([
            "name": name, "method": server[\.authUserMethod] ?? .null,
            "member": server.environment?[\.serverName] ?? .null,
        ])
    }
}
