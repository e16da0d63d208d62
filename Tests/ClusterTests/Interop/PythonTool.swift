import FoundationEssentials
import JOSE

/// Runs a script in `Tests/InteropTools` with the Python environment in which `cluster/test` installs PyPI packages.
enum PythonTool {
    static let repository = #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined()
    static let python =
        ProcessInfo.processInfo.environment["CREDENCE_OAUTH_PYTHON"] ?? "\(repository)/.build/python/bin/python3"

    static func has(_ modules: String) async -> Bool {
        (try? await Command.run(python, ["-c", "import \(modules)"]))?.exitCode == 0
    }

    /// Whether the configuration schemas of Envoy and Kubernetes are installed.
    static var hasSchemas: Bool {
        get async { await has("yaml, kubernetes_validate, envoy.config.bootstrap.v3.bootstrap_pb2") }
    }

    /// Runs an executable that a Python package installed. It may leave files in its working directory, `folder`.
    static func runProgram(_ name: String, _ arguments: [String], in folder: String, secondsMax: Int) async throws
        -> Command
    {
        let program = python.prefix(upTo: python.lastIndex(of: "/") ?? python.endIndex) + "/" + name
        return try await Command.run("env", ["--chdir=\(folder)", program] + arguments, secondsMax: secondsMax)
    }

    static func run(_ name: String, _ arguments: [String] = [], input: JSON? = nil) async throws -> Command {
        try await Command.run(
            python, ["\(repository)/Tests/InteropTools/\(name)"] + arguments, input: input?.encodedString)
    }
}
