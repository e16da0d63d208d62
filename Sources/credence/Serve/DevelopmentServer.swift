import API
import Cluster
import Commands
import Crypto
import EventLoop
import Intake
import JOSE
import Logging
import Notation
import Tokens
import TrustStore

/// Runs `serve --dev`.
struct DevelopmentServer {
    private enum Outcome {
        case stopped
        case portInUse(CommandFailure)
    }

    private static let subject: String = "alice"
    private static let scope: String = "orders:read"
    private static let audience: String = "api.example"
    private static let readyTimeout: Duration = .seconds(30)
    /// Another process can take a free port before this server has bound it.
    private static let attemptsMax: Int = 5

    private let settings: ServeSettings
    private let format: OutputFormat
    private let tokenPath: String?

    private init(_ options: Serve) async throws(CommandFailure) {
        settings = try await DevelopmentSettings.make(from: options)
        format = options.format ?? .table
        tokenPath = options.saveToken
        if let tokenPath { try checkCanSaveToken(to: tokenPath) }
    }

    /// An existing file could hold the token of a real cluster. One that a killed server left has the CA beside it.
    private func checkCanSaveToken(to path: String) throws(CommandFailure) {
        guard !path.isEmpty else { throw .usage("--save-token is empty; name a file, or omit the option") }
        if let slash = path.lastIndex(of: "/"), !PrivateFile.exists(String(path[...slash])) {
            throw .usage("--save-token: the directory \(path[...slash]) does not exist; create it first")
        }
        guard !PrivateFile.exists(path) || PrivateFile.exists(authorityPath) else {
            throw .usage("--save-token: \(path) already exists, and --dev would delete it; name a new file")
        }
    }

    static func run(_ options: Serve, _ hangUps: HangUps) async throws(CommandFailure) {
        var server = try await DevelopmentServer(options)
        let logger: Logger = server.settings.logger(
            SharedLogLevel(server.settings.logLevel), to: try ErrorLines.start(server.settings.logFormat))
        var attempts: Int = 1
        while case .portInUse(let failure) = try await server.run(hangUps, logger) {
            let picksPorts: Bool = options.listen != nil
            guard picksPorts, attempts < attemptsMax else { throw failure }
            attempts += 1
            server = try await DevelopmentServer(options)
        }
    }

    private func run(_ hangUps: HangUps, _ logger: Logger) async throws(CommandFailure) -> Outcome {
        var options: ServerOptions = try settings.serverOptions(withJoin: nil, saveToken: nil)
        options.member.returnsAdminToken = true
        do throws(FileError) {
            try PrivateFile.createNewDirectory(settings.data)
        } catch {
            throw .refused("cannot create \(settings.data); set TMPDIR to a writable directory")
        }
        defer { removeData() }
        var adminToken: String = ""
        let server: CredenceServer
        do throws(ServerError) {
            server = try await CredenceServer.start(options, logger: logger, watchesSignals: true) {
                adminToken = $0.adminToken ?? ""
            }
        } catch {
            guard case .listen(_, .addressInUse) = error else { throw .refused("\(error)") }
            return .portInUse(.refused("\(error); to pick free ports, add --listen 127.0.0.1:0"))
        }
        // SIGHUP stops this server instead of reloading its settings.
        hangUps.reload { server.requestStop() }
        var end: ServiceEnd
        do {
            let apiKey: String = try await prepare(server.member)
            defer { try? PrivateFile.remove(authorityPath) }
            // The token is written last, so that a script can wait for its file.
            if let tokenPath { try PrivateFile.write(Array("\(adminToken)\n".utf8), to: tokenPath) }
            show(adminToken: adminToken, apiKey: apiKey)
            end = await server.waitForEnd()
            if let tokenPath { try? PrivateFile.remove(tokenPath) }
        } catch {
            end = .halted("cannot prepare the temporary cluster: \(error)")
        }
        await server.stop()
        if case .halted(let reason) = end { throw .refused(reason) }
        return .stopped
    }

    /// A program that reads the token from a file cannot know the name of the data directory.
    private var authorityPath: String { tokenPath.map { $0 + ".ca.crt" } ?? settings.data + "/ca.crt" }

    /// Saves the cluster CA, and returns an API key once the member accepts it.
    private func prepare(_ member: Member) async throws -> String {
        await member.waitUntilReady(atMost: Self.readyTimeout)
        let authority = try Certificate(der: member.view.state.cluster?.caCertificate ?? [])
        try PrivateFile.write(Array(authority.pem.utf8), to: authorityPath, mode: 0o644)
        var request = MintRequest(subject: Self.subject, scopes: [Self.scope])
        request.name = "example"
        request.audiences = [Self.audience]
        let secret = try APIKeySecret(prefix: "dev")
        _ = try await member.createAPIKey(request, secret: secret, metadata: nil, by: .system, requestID: nil)
        return secret.text
    }

    private func show(adminToken: String, apiKey: String) {
        let address: String = "unix:" + MemberContact.socketPath(dataDirectory: settings.data)
        let url: String = "https://\(settings.advertise.first ?? settings.listen)"
        let verifyURL: String = "http://127.0.0.1:\(settings.loopbackPort ?? 0)/auth/verify"
        var facts: JSONObject = [
            "address": .string(address), "url": .string(url), "console_url": .string(url + "/ui/"),
            "verify_url": .string(verifyURL),
            "ca_file": .string(authorityPath), "admin_token": .string(adminToken), "api_key": .string(apiKey),
            "subject": .string(Self.subject), "scope": .string(Self.scope), "audience": .string(Self.audience),
        ]
        if let tokenPath {
            facts["admin_token"] = nil
            facts["admin_token_file"] = .string(tokenPath)
        }
        var lines: [String] = [
            "Credence is running. Ctrl-C stops it and deletes its data.", "",
            "Use the CLI in another terminal:", "  export CREDENCE_ADDRESS=\(ShellWord.quoted(address))", "",
            "Verify an API key:", "  curl -i -H 'Authorization: Bearer \(apiKey)' \\",
            "    '\(verifyURL)?scope=\(Self.scope)&audience=\(Self.audience)'", "",
        ]
        if let tokenPath {
            lines.append("Sign in to the console at \(url)/ui/ with the admin token in \(tokenPath).")
        } else {
            lines += ["Sign in to the console at \(url)/ui/ with this admin token:", "  \(adminToken)"]
        }
        if let text: String = format.text(of: .object(facts)) { return Terminal.out(text) }
        Terminal.out(lines.joined(separator: "\n"))
        guard Terminal.isInteractive else { return }
        Terminal.writeError(
            "\nYour browser will warn about the certificate, because this cluster has its own CA:\n  \(authorityPath)\n"
        )
    }

    private func removeData() {
        try? Wiping(dataDirectory: settings.data).run { _ in true }
        try? PrivateFile.removeFiles(in: settings.data) { $0 != "." && $0 != ".." }
        try? PrivateFile.removeDirectory(settings.data)
        if PrivateFile.exists(settings.data) { Terminal.error("cannot delete \(settings.data); delete it yourself") }
    }
}
