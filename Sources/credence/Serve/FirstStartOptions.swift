import Cluster
import Commands
import EventLoop
import Intake

/// The options of `serve` that decide what an empty data directory becomes.
enum FirstStartOptions {
    /// The flag, or else its environment variable.
    ///
    /// A variable with only white space is an error. An empty one counts as unset, but prevents a new cluster.
    static func value(
        _ name: String, _ flag: String?, environment: (String) -> String? = Terminal.environment
    ) throws(CommandFailure) -> String? {
        if let flag { return flag }
        let variable = OptionSources.variable(name)
        guard let text = environment(variable).map({ PlainText.trimmed($0) }) else { return nil }
        guard !text.isEmpty else { throw .usage("\(variable) is empty; give it a value, or unset it") }
        return text
    }

    /// Throws if the environment suggests that a member which is about to create a cluster should have joined one.
    ///
    /// An empty variable often comes from a template whose value is missing.
    static func checkCreationIsMeant(in directory: String) throws(CommandFailure) {
        let options: [String] =
            ["join", "cluster-secret-file"] + (directory == DataDirectory.choose(nil) ? ["data"] : [])
        let advice: String = "so no cluster was created; to create one on this member, set create-cluster to true"
        if let empty = options.map(OptionSources.variable).first(
            where: Terminal.isSetButEmpty)
        {
            throw .usage("\(empty) is empty, \(advice)")
        }
        guard Terminal.environment("CREDENCE_JOIN_TOKEN") == nil else {
            throw .usage("CREDENCE_JOIN_TOKEN is not an option, unlike CREDENCE_JOIN, \(advice)")
        }
    }

    /// A script may pass the host name to every member, so another name than the token's is no error.
    static func noteIgnoredName(_ flag: String?, joinToken: String?) {
        guard let flag, let token = joinToken.flatMap({ try? JoinToken(text: $0) }), token.serverName != flag else {
            return
        }
        Terminal.error("NOTE: --name is ignored, because the join token is for \(Table.printable(token.serverName))")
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
