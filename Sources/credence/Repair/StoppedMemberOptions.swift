import ArgumentParser
import Commands
import Notation

/// Finds the data directory and the settings of a stopped member in the same places as `serve`.
struct StoppedMemberOptions: ParsableArguments {
    @Option(help: "Data directory of the member. Default: the same as for `credence serve`.", completion: .directory)
    var data: String?
    @Option(
        help:
            "Configuration file of `credence serve`. As there, an option that you omit is read from this file, and then from the environment.",
        completion: .file())
    var config: String?

    /// Reads the configuration file, which may be a pipe, so call this once.
    func resolve() throws(CommandFailure) -> (directory: String, sources: OptionSources) {
        let sources = try OptionSources(file: config)
        return (DataDirectory.choose(try sources.value("data", data)), sources)
    }

    /// The command that starts this member.
    func serveCommand(_ directory: String) -> String {
        let isOfService: Bool = directory == MemberService.stateDirectory && Init.isForUnit(config ?? Init.systemConfig)
        if isOfService { return "systemctl enable --now credence" }
        return "credence serve --data \(ShellWord.quoted(directory))"
            + (config.map { " --config \(ShellWord.quoted($0))" } ?? "")
    }
}
