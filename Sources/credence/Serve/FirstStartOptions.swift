import Cluster
import Commands
import EventLoop
import Intake

/// The options of `serve` that decide what an empty data directory becomes.
enum FirstStartOptions {
    /// The flag, or else its environment variable.
    ///
    /// An empty variable is an error. It usually comes from a template whose value is missing, and ignoring it would create a
    /// second cluster or print the admin token.
    static func value(
        _ name: String, _ flag: String?, environment: (String) -> String? = Terminal.environment
    ) throws(CommandFailure) -> String? {
        if let flag { return flag }
        let variable = OptionSources.variable(name)
        guard let text = environment(variable).map({ PlainText.trimmed($0) }) else { return nil }
        guard !text.isEmpty else { throw .usage("\(variable) is empty; give it a value, or unset it") }
        return text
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
