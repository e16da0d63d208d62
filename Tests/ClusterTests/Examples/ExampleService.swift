import FoundationEssentials
import Subprocess
import Testing

/// The programs that `Tests/Scripts/build-example` builds.
enum SwiftExample {
    static let directory: String? = ProcessInfo.processInfo.environment["CREDENCE_EXAMPLE_BUILD"]

    static func program(_ name: String) -> String { "\(directory ?? "")/debug/\(name)" }
}

/// A service from docs/examples.
struct ExampleService: Sendable {
    static let scripts: [String] = ["service.py", "service.mjs", "service.go"]
    static let swift: String = "ProtectedService"

    let file: String
    let port: Int
    let log: String
    private let server: Server

    init(_ file: String, members: [String], authorities: String, in directory: String) async throws {
        let command: [String] = try await Self.command(for: file, in: directory)
        self.file = file
        port = try await FreePorts.take()
        log = "\(directory)/\(file).\(port).log"
        server = try await Server.start(
            Array(command.dropFirst()), log: log, binary: command[0],
            environment: [
                "CREDENCE_URLS": members.joined(separator: ","), "CREDENCE_CA": authorities, "PORT": "\(port)",
            ])
    }

    /// Builds the service if necessary, and returns the command that starts it.
    private static func command(for file: String, in directory: String) async throws -> [String] {
        if file == swift { return [SwiftExample.program(file)] }
        let source: String = "\(directory)/\(file)"
        try Files.write(Files.text("\(DocumentationPage.root)/docs/examples/\(file)"), to: source)
        guard file.hasSuffix(".go") else { return [file.hasSuffix(".py") ? "python3" : "node", source] }
        let program: String = "\(directory)/service"
        let built = try await Command.run(
            "go", ["build", "-o", program, source], environment: ["GO111MODULE": "off"], secondsMax: 300)
        guard built.exitCode == 0 else { throw TestFailure(built.transcript) }
        return [program]
    }

    /// Runs the table that all languages share.
    static func runFailureScenarios(_ file: String) async throws {
        let port: Int = try await FreePorts.take()
        let directory: String = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
        try Files.makeDirectory(directory)
        defer { try? Files.remove(directory) }
        let table: String = "\(DocumentationPage.root)/Tests/InteropTools/service_scenarios.py"
        let service: [String] = try await command(for: file, in: directory)
        let run = try await Command.run(Python.program, [table, "\(port)"] + service, secondsMax: 600)
        #expect(run.exitCode == 0, "\(file): \(run.transcript)")
    }

    func get(_ token: String?) async throws -> Answer {
        guard server.isRunning else { throw TestFailure("\(file) exited: \(Files.tail(log))") }
        return try await Member.curl((token.map { ["--oauth2-bearer", $0] } ?? []) + ["http://127.0.0.1:\(port)/"])
    }

    /// The first response other than 503. Elections and a busy machine can make every member unavailable for a moment.
    func decision(on token: String?, _ situation: String) async throws -> Answer {
        try await eventually("\(file), \(situation): a response other than 503") {
            let response = try await get(token)
            return [0, 503].contains(response.status) ? nil : response
        }
    }

    func stop() async throws { try await server.end(by: .kill) }
}
