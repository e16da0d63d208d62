import ArgumentParser
import Bodies
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import Tokens
import TrustStore

/// `credence token renew`. FILE.pending exists from before the file is replaced until the hook has succeeded.
struct TokenRenewCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "renew", abstract: "Keep a valid token for an OAuth client in a file.",
        discussion: """
            If the token in --out has more than a third of its lifetime left and is not rejected, the command exits with \
            code 0. Otherwise it requests a token with the client credentials grant, replaces the file atomically and \
            runs --then. The client authenticates with --secret-file or with --cert. Run the command from a timer, such \
            as credence-token@.timer.

            Example:
              credence token renew --remote prod --secret-file billing.client \\
                --audience api.example --out billing.token
            """)
    @Option(help: "File that holds the token. An existing file keeps its owner, mode and ACL.", completion: .file())
    var out: String
    @Option(
        help: "File with the output of `credence client create`, or with only the client secret.", completion: .file())
    var secretFile: String?
    @Option(help: "Client ID. Required if --secret-file contains only the secret.") var clientID: String?
    @Option(
        name: [.customLong("scope"), .customLong("scopes")],
        help: "Scopes to request. Separate with commas or repeat the option. Default: the client's default scopes.")
    var scopes: [String] = []
    @Option(help: "Audience (aud) of the token. Can be repeated.") var audience: [String] = []
    @Option(
        name: [.long, .customLong("ttl")],
        help: "Token lifetime, in seconds or with a unit (30m, 12h). It can only shorten the cluster's default.")
    var expiresIn: String?
    @Flag(help: "Bind the token to the certificate in --cert.") var certificateBound = false
    @Flag(help: "Request a new token even if the current one is not due.")
    var force = false
    @OptionGroup var hook: RenewalHook
    @OptionGroup var connection: ConnectionOptions

    /// More than any token that a renewal writes.
    private static let tokenBytesMax: Int = 16 << 10

    private var scopeNames: [String] { ClientCommand.names(scopes) }

    func perform() async throws(CommandFailure) {
        let client = try client()
        let file: FileLocation = try tokenFile()
        let pending: FileLocation = file.appending(".pending")
        // The token in the file, if it is not due but a member rejects it.
        var rejected: String?
        if current(of: client, in: file) != nil { rejected = try await rejectedToken(in: file) }
        if rejected == nil, let outcome = current(of: client, in: file), pending.status == nil {
            return outcome.show(as: connection.format)
        }
        let lock = try RenewalLock(for: out)
        defer { lock.release() }
        // Another run may have replaced the token before this one took the lock.
        let hasRejectedToken = rejected != nil && rejected == (try? document(in: file).token)
        var outcome: RenewalOutcome
        if !hasRejectedToken, let current = current(of: client, in: file) {
            outcome = current
        } else {
            outcome = try await replace(file, marking: pending, as: client)
        }
        if pending.status != nil {
            try hook.run()
            pending.remove()
            outcome.isRenewed = true
        }
        outcome.show(as: connection.format)
    }

    private func client() throws(CommandFailure) -> TokenClient {
        if let secretFile { return try TokenClient(secretFile: try TextFile.read(secretFile), id: clientID) }
        guard let certificate = connection.clientCertificate else {
            throw .usage("pass the client's credentials with --secret-file, or with --cert and --key")
        }
        return TokenClient(id: try FileArgument.fingerprint(certificate), secret: nil)
    }

    private func tokenFile() throws(CommandFailure) -> FileLocation {
        let misuse: CommandFailure = .usage("--out must be a file that holds only the token")
        guard out != "-" else { throw misuse }
        let file = try FileLocation(out)
        for case let path? in [secretFile, connection.clientCertificate, connection.clientKey, connection.ca] {
            guard (try? FileLocation(path)) != file else { throw misuse }
        }
        return file
    }

    private func document(in file: FileLocation) throws(CommandFailure) -> TokenDocument {
        guard let document = TokenDocument(try file.read()) else {
            throw .refused(
                "\(out) has several tokens, or other content and no token; pass an empty or new file in --out")
        }
        return document
    }

    /// Returns the outcome for a token that can stay, judged only by its claims and the local clock. Nil if the file
    /// needs a new token.
    private func current(of client: TokenClient, in file: FileLocation) -> RenewalOutcome? {
        guard !force, let claims = try? document(in: file).claims else { return nil }
        guard matchesOptions(claims, of: client), let outcome = outcome(claims) else { return nil }
        return WallClock.nowSeconds() < outcome.dueAt ? outcome : nil
    }

    /// Whether a token has everything that this run would request.
    private func matchesOptions(_ claims: JWTClaims, of client: TokenClient) -> Bool {
        let hasScopes = Set(scopeNames).isSubset(of: claims.scope ?? [])
        let wanted: [String] = audience.map { $0 == Audiences.cluster ? claims.issuer ?? $0 : $0 }
        let hasAudiences = Set(wanted).isSubset(of: claims.audiences ?? [])
        let isBound = claims.object["cnf"] != nil
        return claims.subject == client.id && hasScopes && hasAudiences && isBound == certificateBound
    }

    /// The token in the file, if a member rejects it. A member that cannot decide is no reason to replace it. Throws if
    /// a new token would not help, because the client is suspended or the server is not trusted.
    private func rejectedToken(in file: FileLocation) async throws(CommandFailure) -> String? {
        let stored: TokenDocument = try document(in: file)
        guard let token: String = stored.token else { return nil }
        let query: String = stored.claims?.audiences?.first.map { "?audience=\(PercentEncoding.encode($0))" } ?? ""
        let request = ClientRequest(
            method: .get, target: "/auth/verify" + query, fields: [.authorization: "Bearer " + token])
        let response: ClientResponse
        do throws(CommandFailure) {
            response = try await connection.anonymous(presentingCertificate: certificateBound).remote.send(request)
        } catch {
            // The cluster has a new CA, or this is another cluster. The next renewal would fail too.
            if error.isServerUntrusted { throw error }
            Terminal.error("WARNING: the token was not checked: \(error.message)")
            return nil
        }
        if response.status == .unauthorized {
            guard !response.body.contains("subject_suspended".utf8) else {
                throw .refused("the client is suspended, so a new token would be rejected too")
            }
            return token
        }
        if response.status == .forbidden, let reason: String = response.header("Credence-Reason") {
            // The token of a restricted certificate is valid, but only the service knows which project to require.
            return reason == RejectionReason.projectMismatch.rawValue ? nil : token
        }
        if response.status != .ok {
            Terminal.error("WARNING: the token was not checked: HTTP status \(response.status.code)")
        }
        return nil
    }

    /// Requests a token and saves it. The empty file `pending` is created first, so that the next run repeats the hook
    /// after a crash. The returned outcome is not yet marked as renewed.
    private func replace(_ file: FileLocation, marking pending: FileLocation, as client: TokenClient)
        async throws(CommandFailure) -> RenewalOutcome
    {
        func stage(_ token: String) throws(CommandFailure) -> [StagedFile] {
            let content = try StagedFile(try document(in: file).replacingToken(with: token), for: file, like: file)
            return [try StagedFile([], for: pending, like: file), content]
        }
        // No token is requested unless it can be saved.
        _ = try stage(String(repeating: "A", count: Self.tokenBytesMax))
        let token = try await requestToken(as: client)
        guard let claims = TokenDocument.claims(of: Array(token.utf8)), let outcome = outcome(claims) else {
            throw .refused("the response does not contain a token with a lifetime; nothing was changed")
        }
        try StagedFile.commit(try stage(token))
        return outcome
    }

    private func tokenRequestForm(of client: TokenClient) throws(CommandFailure) -> [(name: String, value: String)] {
        var form: [(name: String, value: String)] = [("grant_type", "client_credentials"), ("client_id", client.id)]
        if let secret = client.secret { form.append(("client_secret", secret)) }
        if !scopeNames.isEmpty { form.append(("scope", scopeNames.joined(separator: " "))) }
        for name in audience { form.append(("audience", name)) }
        if let expiresIn {
            form.append(("expires_in", String(try Lifetime.seconds(expiresIn, option: "--expires-in"))))
        }
        if certificateBound { form.append(("certificate_bound", "true")) }
        return form
    }

    private func requestToken(as client: TokenClient) async throws(CommandFailure) -> String {
        let form = try tokenRequestForm(of: client)
        let remote: Remote
        if client.secret == nil {
            remote = try connection.remote(provesCertificate: true)
        } else {
            remote = try connection.anonymous(presentingCertificate: certificateBound).remote
        }
        if case .unix = remote.endpoint {
            throw .usage(
                "an OAuth client needs a TLS connection; pass --remote, or --address with --ca or --fingerprint")
        }
        let response = try await remote.post("/oauth2/token", form: form)
        if response.status == .ok, let granted = try? Body<OAuthTokenFields>(response: JSON(trusting: response.body)) {
            return granted.accessToken
        }
        let reason = Remote.oauthError(in: response).map { $0.errorDescription ?? $0.error }
        throw .refused(
            "\(remote.name) issued no token: \(Table.printable(reason ?? "HTTP status \(response.status.code)"))")
    }

    /// A token is due when a third of its lifetime is left. Nil if it has no valid lifetime.
    private func outcome(_ claims: JWTClaims) -> RenewalOutcome? {
        guard let start = claims.issuedAt, let end = claims.expiresAt, start >= 0, start < end else { return nil }
        return RenewalOutcome(path: out, isRenewed: false, expiresAt: end, dueAt: end - (end - start) / 3)
    }
}
