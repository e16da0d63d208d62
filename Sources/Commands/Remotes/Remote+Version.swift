import Bodies
import HTTP
import HTTPTypes
import JOSE
import Synchronization

/// An unsupported member can ignore a parameter that it does not know, such as `dry_run`, and make the change anyway.
extension Remote {
    /// The CLI supports members from version 0.8.0.
    private static let minorVersionMin: Int = 8
    /// The names of the remotes that this process has checked.
    private static let checked: Mutex<Set<String>> = Mutex([])

    /// Nil if the member is supported, or does not show its version to this caller.
    static func versionProblem(of server: Body<ServerFields>) -> String? {
        guard let version: String = server.environment?.serverVersion,
            (1..<minorVersionMin).contains(where: { version.hasPrefix("0.\($0).") })
        else { return nil }
        return
            "the member runs version \(Table.printable(version)), but this CLI requires 0.\(minorVersionMin).0 or later"
    }

    func requireSupportedMember(for request: ClientRequest, timeout: Duration) async throws(CommandFailure) {
        let isChange: Bool =
            request.method != .get && request.target.hasPrefix("/1.0/") && request.target != TokenCommand.verifyPath
        // Only a supported member reports the name of its cluster.
        let isKnown: Bool = cluster?.known?.name != nil || Self.checked.withLock { $0.contains(name) }
        guard isChange, !isKnown else { return }

        let response: ClientResponse = try await send(
            ClientRequest(method: .get, target: "/1.0"), timeout: min(timeout, Self.timeout))
        let metadata: JSON? = (try? JSON(response: response.body))?["metadata"]
        if let server = try? metadata?.decoded(as: ServerFields.self), let problem = Self.versionProblem(of: server) {
            throw .refused("\(problem), so nothing was changed; upgrade the member, or use the CLI of its version")
        }
        _ = Self.checked.withLock { $0.insert(name) }
    }
}
