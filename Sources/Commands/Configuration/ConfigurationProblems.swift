/// A reason why a configuration file cannot be applied.
struct ConfigurationProblem: Error, Equatable, Sendable {
    let line: Int
    let message: String
}

/// Everything that is wrong with a file, so that one run reports all of it.
struct ConfigurationProblems: Error, Equatable, Sendable {
    static let shownMax: Int = 50
    /// The reader stops at this many problems, so the real number may be higher.
    static let countedMax: Int = 1_000

    let all: [ConfigurationProblem]

    func failure(in path: String, status: ExitStatus) -> CommandFailure {
        let sorted: [ConfigurationProblem] = all.sorted { $0.line < $1.line }
        var lines: [String] = sorted.prefix(Self.shownMax).map { "\(path):\($0.line): \($0.message)" }
        if all.count > Self.shownMax {
            let bound: String = all.count >= Self.countedMax ? "at least " : ""
            lines.append("\(bound)\(all.count - Self.shownMax) more problems are not shown")
        }
        return CommandFailure(
            status: status,
            message: "\(path) cannot be applied, and nothing was changed:\n" + lines.joined(separator: "\n"))
    }
}
