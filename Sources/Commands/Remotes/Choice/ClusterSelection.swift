import Notation

/// The parts of a command line that select a cluster.
struct ClusterSelection: Equatable, Sendable {
    /// A variable that has a token, so that its value cannot be printed.
    var variable: String?
    var options: [String]

    /// The text before the program's name. The shell runs no command if the variable is no longer set.
    var prefix: String { variable.map { "\($0)=${\($0):?} " } ?? "" }

    /// The text after the command's name.
    var suffix: String { options.map { " " + Table.printable(ShellWord.quoted($0)) }.joined() }
}
