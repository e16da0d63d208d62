import ArgumentParser
import Bodies
import JOSE

/// `credence whoami`.
struct WhoamiCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "whoami", abstract: "Show which cluster commands reach, and your identity there.",
        discussion: """
            The fields selected_by and credential name the option, variable or file behind each choice. \
            `credence token verify` shows the scopes of a token.
            """)

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote()
        let server: Body<ServerFields> = try await remote.server()
        guard server.auth == "trusted", let name: JSON = server[\.authUserName] else {
            throw await rejection(by: remote)
        }
        let added: [(name: String, value: String?)] = [
            ("entry", server.authEntryName), ("credential", remote.origin?.credential?.rawValue),
            ("cluster", server.cluster?.label), ("remote", remote.origin?.entry?.name), ("address", remote.address),
            ("selected_by", remote.origin?.destination.rawValue),
        ]
        var result: JSONObject = [
            "name": name, "method": server[\.authUserMethod] ?? .null,
            "member": server.environment?[\.serverName] ?? .null,
        ]
        for field in added { result[field.name] = field.value.map(JSON.string) ?? .null }
        result["email"] = server[\.authEmail]
        result["roles"] = server[\.authRoles]
        connection.format.show(.object(result))
    }

    /// `GET /1.0` does not say why a caller is not trusted, and a stale member trusts no one.
    private func rejection(by remote: Remote) async -> CommandFailure {
        let selection: String = remote.origin.map { " (selected by \($0.destination.rawValue))" } ?? ""
        var detail: String = "pass --token or --cert, or run `credence login`"
        var status: Int? = 403
        if let credential: ConnectionSetting = remote.origin?.credential {
            detail = "it got \(credential.rawValue)"
            do throws(CommandFailure) {
                _ = try await remote.get("/1.0/keys")
            } catch {
                detail += ", and responded: \(error.message)"
                status = error.httpStatus
            }
        }
        var failure: CommandFailure = .refused(
            "\(remote.name)\(selection) received no credential that is valid for its API; \(detail)")
        failure.httpStatus = status
        return failure
    }
}
