import Bodies
import JOSE

extension Remote {
    /// Throws if the member reports a version before `0.minor.0`. Call it before the first change of a command.
    ///
    /// - Parameter alternative: what the user can do with that member instead.
    func requireVersion(minor: Int, alternative: String) async throws(CommandFailure) {
        guard let version = try await server().environment?.serverVersion,
            (1..<minor).contains(where: { version.hasPrefix("0.\($0).") })
        else { return }
        throw .refused(
            "this member runs version \(Table.printable(version)), so nothing was changed; send the command to an upgraded member, or \(alternative)"
        )
    }
}
