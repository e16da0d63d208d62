import ArgumentParser
import JOSE

struct WhoamiCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "whoami", abstract: "Show the identity that the cluster sees for you.")

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote()
        let server: JSON = try await remote.get("/1.0")
        guard server["auth"] == "trusted", let name: JSON = server["auth_user_name"] else {
            throw .refused(
                "\(remote.name) received no credential that is valid for its API; pass --token or --cert, or run `credence login`"
            )
        }
        connection.format.show([
            "name": name, "method": server["auth_user_method"] ?? .null,
            "member": server["environment"]?["server_name"] ?? .null,
        ])
    }
}
