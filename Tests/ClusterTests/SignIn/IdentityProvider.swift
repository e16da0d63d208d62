import FoundationEssentials
import JOSE
import Subprocess

/// An OpenID Connect provider that runs as a separate process until the test ends.
struct IdentityProvider: Sendable {
    let issuer: String
    /// An executable that stands in for a browser. It opens the given URL as a user known to the provider.
    let browser: String
    private let server: Server

    /// Starts `identity_provider.py`, which a test can tell to misbehave.
    static func steered(in folder: String, secret: String? = nil) async throws -> IdentityProvider {
        let port = try await FreePorts.take()
        let program = "\(PythonTool.repository)/Tests/InteropTools/identity_provider.py"
        let server = try await Server.start(
            [program, "\(port)", "credence"] + [secret].compactMap(\.self), log: "\(folder)/provider.log",
            binary: Python.program)
        let provider = IdentityProvider(
            issuer: "http://127.0.0.1:\(port)",
            browser: try await script(#"exec curl --silent --location "$1""#, in: folder), server: server)
        try await provider.awaitAnswer(log: "\(folder)/provider.log")
        return provider
    }

    /// Starts oidc-provider-mock from PyPI. It requires a client secret, but accepts any value.
    static func mock(in folder: String) async throws -> IdentityProvider {
        let port = try await FreePorts.take()
        let server = try await Server.start(
            [
                "-m", "oidc_provider_mock", "--port", "\(port)", "--user-claims",
                #"{"sub":"alice","email":"alice@example.org"}"#,
            ],
            log: "\(folder)/provider.log", binary: PythonTool.python)
        let provider = IdentityProvider(
            issuer: "http://127.0.0.1:\(port)",
            browser: try await script(#"exec curl --silent --location --data sub=alice "$1""#, in: folder),
            server: server)
        try await provider.awaitAnswer(log: "\(folder)/provider.log")
        return provider
    }

    /// Starts Debian's glewlwyd, which redirects browsers to `returnPort`.
    static func glewlwyd(in folder: String, returnPort: Int) async throws -> IdentityProvider {
        let port = try await FreePorts.take()
        let own = "\(folder)/glewlwyd"
        let server = try await Server.start(
            ["\(PythonTool.repository)/Tests/InteropTools/glewlwyd.sh", own, "\(port)", "\(returnPort)"],
            log: "\(folder)/provider.log", binary: "bash")
        _ = try await eventually("glewlwyd is ready") {
            guard server.isRunning else { throw TestFailure("glewlwyd ended: \(Files.tail("\(folder)/provider.log"))") }
            return FileManager.default.fileExists(atPath: "\(own)/ready") ? true : nil
        }
        return IdentityProvider(issuer: "http://localhost:\(port)/api/oidc", browser: "\(own)/browser", server: server)
    }

    private static func script(_ line: String, in folder: String) async throws -> String {
        let path = "\(folder)/browser"
        try Files.write("#!/bin/sh\n\(line)\n", to: path)
        _ = try await Command.run("chmod", ["+x", path])
        return path
    }

    private func awaitAnswer(log: String) async throws {
        _ = try await eventually("the provider answers") {
            guard server.isRunning else { throw TestFailure("the provider ended: \(Files.tail(log))") }
            return try await Command.run("curl", ["--silent", "--fail", "\(issuer)/.well-known/openid-configuration"])
                .exitCode == 0 ? true : nil
        }
    }

    /// Changes the provider's behavior. See `identity_provider.py` for the options.
    func steer(_ changes: String) async throws {
        _ = try await Command.run("curl", ["--silent", "--fail", "\(issuer)/steer?\(changes)"])
    }

    /// How many times the provider received the named request.
    func count(_ what: String) async throws -> Int64 {
        try JSON(parsing: try await Command.run("curl", ["--silent", "--fail", "\(issuer)/counts"]).output)[what]?
            .integerValue ?? 0
    }

    func end() async throws { try await server.end(by: .terminate) }
}
