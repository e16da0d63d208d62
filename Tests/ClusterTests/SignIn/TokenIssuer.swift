import FoundationEssentials
import JOSE
import Subprocess

/// Runs `token_issuer.py` over TLS as a separate process until the test ends.
struct TokenIssuer: Sendable {
    /// The `iss` claim of its tokens.
    let issuer: String
    /// The path of its server certificate.
    let certificate: String
    private let steeringPort: Int
    private let server: Server

    /// - Parameter name: The host name in the server certificate.
    static func start(in folder: String, certificateFor name: String = "localhost") async throws -> TokenIssuer {
        let port = try await FreePorts.take()
        let steering = try await FreePorts.take()
        let certificate = "\(folder)/issuer.pem"
        let key = "\(folder)/issuer.key"
        let made = try await Command.run(
            "openssl",
            [
                "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30",
                "-subj", "/CN=\(name)", "-addext", "subjectAltName=DNS:\(name)", "-keyout", key, "-out", certificate,
            ])
        guard made.exitCode == 0 else { throw TestFailure(made.transcript) }
        let issuer = TokenIssuer(
            issuer: "https://localhost:\(port)", certificate: certificate, steeringPort: steering,
            server: try await Server.start(
                [
                    "\(PythonTool.repository)/Tests/InteropTools/token_issuer.py", "\(port)", "\(steering)",
                    certificate, key,
                ], log: "\(folder)/issuer.log", binary: Python.program))
        _ = try await eventually("the issuer answers") {
            guard issuer.server.isRunning else {
                throw TestFailure("the issuer ended: \(Files.tail("\(folder)/issuer.log"))")
            }
            return try await OwnClient.get("/count", fromPort: steering)
        }
        return issuer
    }

    private func ask(_ what: String, _ body: JSON? = nil) async throws -> String {
        guard let answer = try await OwnClient.get("/\(what)", body, fromPort: steeringPort) else {
            throw TestFailure("the issuer does not answer \(what)")
        }
        return answer
    }

    /// Replaces the published JWKS with these keys.
    func publish(_ keyIDs: String...) async throws {
        _ = try await ask("keys?" + keyIDs.map { "kid=\($0)" }.joined(separator: "&"))
    }

    /// Pass nil to clear the fault.
    func setFault(_ name: String?) async throws { _ = try await ask("fault" + (name.map { "?name=\($0)" } ?? "")) }

    /// How many times the JWKS was fetched.
    var count: Int64 { get async throws { try JSON(parsing: try await ask("count"))["count"]?.integerValue ?? 0 } }

    /// Signs a token like that of a GitHub Actions job. A claim set to null is omitted.
    func token(_ changes: JSONObject = [:], kid: String = "one", algorithm: String = "ES256") async throws -> String {
        let now = Int64(Date().timeIntervalSince1970)
        var claims: JSONObject = [
            "iss": .string(issuer), "aud": "credence.example", "sub": "repo:org/app:ref:refs/heads/main",
            "repository": "org/app", "ref": "refs/heads/main",
            "iat": .integer(now), "exp": .integer(now + 3_600),
        ]
        for member in changes.members { claims[member.name] = member.value == .null ? nil : member.value }
        return try await ask("sign?kid=\(kid)&alg=\(algorithm)", .object(claims))
    }

    func end() async throws { try await server.end(by: .terminate) }
}
