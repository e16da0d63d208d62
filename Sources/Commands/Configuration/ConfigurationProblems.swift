/// A line of a configuration file.
struct FilePlace: Equatable, Sendable, CustomStringConvertible {
    let file: String
    let line: Int

    var description: String { "\(file):\(line)" }
}

/// A reason why the configuration files cannot be applied.
struct ConfigurationProblem: Error, Equatable, Sendable {
    /// Nil if the cause is something that the files omit.
    let place: FilePlace?
    let message: String
    /// Whether the cluster differs from the files in a way that `apply` does not resolve.
    var isDrift: Bool = false

    var line: Int { place?.line ?? 0 }
}

/// Everything that is wrong with the files, so that one run reports all of it.
struct ConfigurationProblems: Error, Equatable, Sendable {
    static let shownMax: Int = 50
    /// The reader stops at this many problems, so the real number may be higher.
    static let countedMax: Int = 1_000

    let all: [ConfigurationProblem]

    func failure(in path: String, status: ExitStatus) -> CommandFailure {
        let sorted: [ConfigurationProblem] = all.sorted {
            ($0.place?.file ?? "", $0.line) < ($1.place?.file ?? "", $1.line)
        }
        var lines: [String] = sorted.prefix(Self.shownMax).map { "\($0.place?.description ?? path): \($0.message)" }
        if all.count > Self.shownMax {
            let bound: String = all.count >= Self.countedMax ? "at least " : ""
            lines.append("\(bound)\(all.count - Self.shownMax) more problems are not shown")
        }
        return CommandFailure(
            status: status,
            message: "\(path) cannot be applied, and nothing was changed:\n" + lines.joined(separator: "\n"))
    }
}
