import Cluster
import Commands
import EventLoop
import Intake

/// The options of `serve` that decide what an empty data directory becomes.
enum FirstStartOptions {
    /// The flag, or else its environment variable.
    ///
    /// A variable with only white space is an error. An empty one counts as unset, and `warnings` reports it.
    static func value(
        _ name: String, _ flag: String?, environment: (String) -> String? = Terminal.environment
    ) throws(CommandFailure) -> String? {
        if let flag { return flag }
        let variable = OptionSources.variable(name)
        guard let text = environment(variable).map({ PlainText.trimmed($0) }) else { return nil }
        guard !text.isEmpty else { throw .usage("\(variable) is empty; give it a value, or unset it") }
        return text
    }

    /// The warnings for a member that has just created a cluster without a cluster secret.
    ///
    /// An empty variable often comes from a template whose value is missing. It is no error, because a template for all
    /// members leaves the join token empty for the first one.
    static func warningsAfterCreation() -> [String] {
        let remedy =
            "so this member has created a new cluster; if it should have joined one, stop it, delete its data directory, and"
        var warnings: [String] = ["join", "cluster-secret-file"].map(OptionSources.variable)
            .filter(Terminal.isSetButEmpty).map { "\($0) is empty, \(remedy) set the variable" }
        if Terminal.environment("CREDENCE_JOIN_TOKEN") != nil {
            warnings.append("CREDENCE_JOIN_TOKEN is not an option, \(remedy) set CREDENCE_JOIN")
        }
        return warnings
    }

    static func clusterSecret(file: String?, peers: [String]) throws(CommandFailure) -> ClusterSecret? {
        guard let file else { return nil }
        guard !peers.isEmpty else {
            throw .usage(
                "--cluster-secret-file needs --peer with the address of each initial member, including this one")
        }
        do {
            return try ClusterSecret(file: PrivateFile.read(file, bytesMax: ClusterSecret.fileBytesMax))
        } catch {
            throw .usage("--cluster-secret-file \(file): \(error)")
        }
    }
}
