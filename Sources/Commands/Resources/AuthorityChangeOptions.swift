import ArgumentParser
import Bodies
import JOSE

/// The option and the output of every command that changes a trusted CA or its CRL.
struct AuthorityChangeOptions: ParsableArguments {
    @Flag(help: "Show whom the change would affect, and change nothing.") var dryRun: Bool = false

    /// Adds the query parameter for a dry run, or for waiting until every member enforces the change.
    func target(_ path: String, waits: Bool = true) -> String {
        guard dryRun else { return waits ? Remote.waitingEverywhere(path) : path }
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
