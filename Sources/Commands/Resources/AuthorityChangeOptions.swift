import ArgumentParser
import Bodies
import JOSE

/// The option and the output of every command that changes a trusted CA or its CRL.
struct AuthorityChangeOptions: ParsableArguments {
    @Flag(help: "Show whom the change would affect, and change nothing.") var dryRun: Bool = false

    /// Members from this feature level on either support `dry_run` or reject it. Older ones would make the change.
    private static let dryRunLevelMin: Int64 = 6

    /// Adds the query parameter for a dry run, or for waiting until every member enforces the change.
    func target(_ path: String, waits: Bool = true, at remote: Remote) async throws(CommandFailure) -> String {
        guard dryRun else { return waits ? Remote.waitingEverywhere(path) : path }
        let level: Int64 = try await remote.get("/1.0/cluster/status", as: ClusterStatusFields.self).featureLevel
        guard level >= Self.dryRunLevelMin else {
            throw .refused("--dry-run needs members of version 0.7.0 or later, so nothing was sent")
        }
        return path + (path.contains("?") ? "&" : "?") + "dry_run=true"
    }

    /// Prints the warnings of a response, and returns the rest of it.
    @discardableResult func report(_ response: JSON) -> JSON {
        let warnings: [String] = response.warnings
        for warning in warnings { Terminal.error("WARNING: \(Table.printable(warning))") }
        if dryRun {
            Terminal.error(
                warnings.isEmpty
                    ? "Dry run: nothing was changed."
                    : "Dry run: nothing was changed. The warnings describe the state after the change.")
        }
        let result: JSON = dryRun ? response.withoutEffect : response.reportingEffect()
        guard var object: JSONObject = result.objectValue else { return result }
        object["warnings"] = nil
        return .object(object)
    }
}

extension JSON {
    /// The warnings of a response. Some responses have only one, in the field `warning`.
    var warnings: [String] {
        self["warnings"]?.texts ?? [self["warning"]?.stringValue].compactMap(\.self).filter { !$0.isEmpty }
    }
}
