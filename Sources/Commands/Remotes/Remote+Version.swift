import Bodies
import JOSE

extension Remote {
    /// The member's version, if it is before `0.minor.0`.
    func olderVersion(than minor: Int) async throws(CommandFailure) -> String? {
        Self.olderVersion(of: try await server(), than: minor)
    }

    static func olderVersion(of server: Body<ServerFields>, than minor: Int) -> String? {
        guard let version: String = server.environment?.serverVersion else { return nil }
        let isOlder = (1..<minor).contains { version.hasPrefix("0.\($0).") }
        return isOlder ? version : nil
    }

    /// Throws if the member reports a version before `0.minor.0`. Call it before the first change of a command.
    ///
    /// - Parameter alternative: what the user can do with that member instead.
    func requireVersion(minor: Int, alternative: String) async throws(CommandFailure) {
        guard let version: String = try await olderVersion(than: minor) else { return }
        throw .refused(
            "this member runs version \(Table.printable(version)), so nothing was changed; send the command to an upgraded member, or \(alternative)"
        )
    }
}
