import FoundationEssentials
import Subprocess

/// The foreign programs of these tests: whether they are there, and how they are run.
enum GuardProgram {
    /// Where Debian has programs that serve, and where `cluster/test` has put those of conda-forge.
    private static let folders = ["/usr/sbin", "/usr/local/sbin", "/usr/bin", "/usr/local/bin"]
        + (ProcessInfo.processInfo.environment["CREDENCE_PROGRAMS"].map { [$0] } ?? [])
        + (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").map(String.init)

    static func path(_ program: String) -> String? {
        folders.map { "\($0)/\(program)" }.first { FileManager.default.isExecutableFile(atPath: $0) }
    }

    static var hasApacheModule: Bool {
        path("apache2") != nil && FileManager.default.fileExists(atPath: "/usr/lib/apache2/modules/mod_auth_openidc.so")
    }

    static let isRoot: Bool = Files.text("/proc/self/status").contains("\nUid:\t0\t")

    /// Runs a program for the length of `body`. If it exits earlier, every wait in `body` fails with its log.
    static func run(
        _ program: String, _ arguments: [String], folder: String, log: String, during body: () async throws -> Void
    ) async throws {
        let server = try await start(program, arguments, folder: folder, log: log)
        let required = RequiredServer(name: program, server: server, log: log)
        do {
            try await RequiredServer.$current.withValue(required) { try await body() }
            try required.check()
        } catch {
            let exit: TestFailure? = required.exit
            _ = try? await server.end(by: .terminate)
            throw exit ?? error
        }
        try await server.end(by: .terminate)
    }

    /// Without any rights, as the examples promise: as nobody, when these tests run as root. `folder` is all that it may write to.
    /// It is also the working directory, because that user may be unable to enter the clone.
    private static func start(_ program: String, _ arguments: [String], folder: String, log: String) async throws -> Server {
        let environment = ["HOME": folder, "XDG_DATA_HOME": folder, "XDG_CONFIG_HOME": folder]
        guard let path = path(program) else { throw TestFailure("there is no \(program)") }
        let asNobody = isRoot ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : []
        let command = ["--chdir=\(folder)"] + asNobody + [path] + arguments
        return try await Server.start(command, log: log, binary: "env", environment: environment)
    }

    /// A folder that such a program may write to.
    static func makeFolder() async throws -> String {
        let folder = "/tmp/credence-guard-\(UInt32.random(in: .min ... .max))"
        try Files.makeDirectory(folder)
        if isRoot { _ = try await Command.run("chown", ["65534:65534", folder]) }
        return folder
    }
}
