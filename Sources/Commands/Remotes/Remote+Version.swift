import Bodies
import HTTP
import HTTPTypes
import JOSE
import Synchronization

/// An unsupported member ignores a parameter that it does not know. It would then make a change despite `dry_run`, or
/// return a whole list despite a filter.
extension Remote {
    /// The CLI supports members from version 0.8.0.
    private static let minorVersionMin: Int = 8
    /// Every version understands these requests. A backup must be possible before an upgrade.
    private static let uncheckedPaths: Set<Substring> = [Substring(TokenCommand.verifyPath), "/1.0/snapshot"]
    /// The names of the remotes that this process has checked.
    private static let checked: Mutex<Set<String>> = Mutex([])

    /// Nil if the member is supported, or does not show its version to this caller.
    static func versionProblem(of server: Body<ServerFields>?) -> String? {
        guard let version: String = server?.environment?.serverVersion,
            (1..<minorVersionMin).contains(where: { version.hasPrefix("0.\($0).") })
        else { return nil }
        return
            "the member runs version \(Table.printable(version)), but this CLI requires 0.\(minorVersionMin).0 or later"
    }

    /// - Parameter server: The response to `GET /1.0` of the member that is about to get the request.
    static func requireSupport(of request: ClientRequest, by server: Body<ServerFields>?) throws(CommandFailure) {
        guard dependsOnVersion(request), let problem: String = versionProblem(of: server) else { return }
        throw .refused("\(problem), so the request was not sent; upgrade the member, or use the CLI of its version")
    }

    /// For a connection that does not probe its members anyway.
    func probeSupport(of request: ClientRequest, timeout: Duration) async throws(CommandFailure) {
        guard Self.dependsOnVersion(request), !Self.checked.withLock({ $0.contains(name) }) else { return }
        let probe = ClientRequest(method: .get, target: "/1.0")
        let response: ClientResponse = try await send(probe, timeout: min(timeout, Self.timeout))
        try Self.requireSupport(of: request, by: response.server)
        _ = Self.checked.withLock { $0.insert(name) }
    }

    private static func dependsOnVersion(_ request: ClientRequest) -> Bool {
        let path: Substring = request.target.prefix { $0 != "?" }
        let hasParameters: Bool = request.method != .get || path.count < request.target.count
        return hasParameters && path.hasPrefix("/1.0/") && !uncheckedPaths.contains(path)
    }
}
