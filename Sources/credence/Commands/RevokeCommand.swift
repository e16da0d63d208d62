import ArgumentParser
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE

struct RevokeCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Make every member reject something from now on.", subcommands: [Token.self, Tokens.self, Subject.self, Issuer.self, Key.self, Certificate.self, Everything.self])

    struct Token: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke a token.")
        @OptionGroup var revocation: TokenRevocation

        func perform() async throws(CommandFailure) {
            try await revocation.perform()
        }
    }

    struct Tokens: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke many tokens by their ids, one a line.",
            discussion: "Safe to run again when it was interrupted: what is revoked stays revoked.")
        @Argument(help: "A file with an id on each line.", completion: .file()) var file: String
        @Option(help: "When all of them are over, as a time, a day or how long from now: the revocations are forgotten then. Default: kept for good.")
        var expiresAt: String?
        @OptionGroup var options: RevocationOptions

        private static let fileBytesMax = 256 << 20
        /// In one request: what its body and its list may hold.
        private static let batchBytesMax = 8_000_000
        private static let batchCountMax = 100_000

        func perform() async throws(CommandFailure) {
            let ids = Self.ids(in: try TextFile.read(file, bytesMax: Self.fileBytesMax))
            guard !ids.isEmpty else { throw .usage("\(file) holds no token ids") }
            let expiresAt = try expiresAt.map { (text) throws(CommandFailure) in try Moment.end(of: text, option: "--expires-at", .future) }
            let remote = try options.connection.remote()
            let progress = Progress("revoking", of: ids.count)
            var done = 0
            while done < ids.count {
                let batch = Self.batch(ids[done...])
                var body: JSONObject = ["token_ids": .strings(batch)]
                body["expires_at"] = expiresAt.map(JSON.integer)
                body["reason"] = options.reason.map(JSON.string)
                // The last one waits for all: entries take effect in their order.
                if done + batch.count == ids.count { body["wait"] = options.wait.map(JSON.string) }
                let watch = Task { [done] in await Self.watch(remote, progress, from: done, to: done + batch.count) }
                defer { watch.cancel() }
                _ = try await remote.postLong("/1.0/revocations", body)
                done += batch.count
                progress.show(done)
            }
            progress.end()
            Terminal.error("\(ids.count) tokens are revoked")
        }

        /// While one request revokes many, the member's count of them shows how far it has come: roughly, as others revoke too.
        private static func watch(_ remote: Remote, _ progress: Progress, from done: Int, to end: Int) async {
            guard progress.isShown, let before = await revokedCount(remote) else { return }
            while !Task.isCancelled {
                try? await Task.sleep(for: .milliseconds(500))
                guard let now = await revokedCount(remote), !Task.isCancelled else { return }
                progress.show(min(done + max(0, now - before), end))
            }
        }

        private static func revokedCount(_ remote: Remote) async -> Int? {
            let name = #"credence_stored{kind="revoked_tokens"} "#
            let answer = try? await remote.send(ClientRequest(method: .get, target: "/1.0/metrics"))
            let lines = answer.map { String(decoding: $0.body, as: UTF8.self).split(separator: "\n") } ?? []
            return lines.first { $0.hasPrefix(name) }.flatMap { Int($0.dropFirst(name.count)) }
        }

        /// Without the quotes and blanks that spreadsheets and editors leave around them.
        static func ids(in text: String) -> [String] {
            text.split(whereSeparator: \.isNewline).map { line in
                let id = PlainText.trimmed(PlainText.visible(String(line)))
                return id.utf8.count > 2 && id.first == "\"" && id.last == "\"" ? String(id.dropFirst().dropLast()) : id
            }.filter { !$0.isEmpty }
        }

        private static func batch(_ ids: ArraySlice<String>) -> [String] {
            var bytes = 0
            // Quotes and a comma around each.
            return Array(ids.prefix(batchCountMax).prefix { id in
                bytes += id.utf8.count + 3
                return bytes <= batchBytesMax
            })
        }
    }

    struct Subject: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke all tokens of a subject that were issued until now.")
        @Argument(help: "Whom the tokens speak for.") var subject: String
        @Option(help: "Only what was issued then or earlier: a time, a day (until its end), or how long ago.") var before: String?
        @Flag(help: "Also certificates, tokens and invitations that the holder made for others.") var withDescendants = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["subject": .string(subject)]
            if let before { body["before"] = .integer(try Moment.passed(before, option: "--before")) }
            try await options.revoke(body)
            try await Descendants(of: subject).settle(isWanted: withDescendants, Removal(remote: options.connection.remote(), options: options))
        }
    }

    struct Issuer: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke all tokens of another issuer that were issued until now.")
        @Argument(help: "Its name, as credence issuer list has it.", completion: Completion.names("issuers")) var name: String
        @Option(help: "Only what was issued then or earlier: a time, a day (until its end), or how long ago.") var before: String?
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["issuer": .string(name)]
            if let before { body["before"] = .integer(try Moment.passed(before, option: "--before")) }
            try await options.revoke(body)
        }
    }

    struct Key: Verb {
        static let configuration = CommandConfiguration(abstract: "Retire a signing key at once: all that it signed is refused, for good.")
        @Argument(help: "The key's id.", completion: Completion.names("keys")) var id: String
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            try await options.revoke(["key_id": .string(id)])
        }
    }

    struct Certificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a client certificate: its connections, what its key signed, and tokens bound to it.")
        @Argument(help: "Its name, its fingerprint, or its file.", completion: Completion.names("certificates")) var certificate: String
        @Flag(help: "Also certificates, tokens and invitations that were made with it.") var withDescendants = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
            let isFile = certificate.contains("/") || certificate.contains(".") || FingerprintText.whole(certificate) == nil && PrivateFile.exists(certificate)
            let fingerprint = isFile ? try FileArgument.fingerprint(certificate) : try await TrustArgument.fingerprint(certificate, remote)
            try await options.revoke(["certificate": .string(fingerprint)])
            try await Descendants(of: fingerprint, known: isFile ? nil : certificate).settle(isWanted: withDescendants, Removal(remote: remote, options: options))
        }
    }

    struct Everything: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke every token that was issued up to a time, whoever signed it.")
        @Option(help: "What was issued then or earlier: a time, a day (until its end), or how long ago.") var before: String
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            try await options.revoke(["before": .integer(try Moment.passed(before, option: "--before"))])
        }
    }
}

/// What `revoke token` and `token revoke` have in common: everything.
struct TokenRevocation: ParsableArguments {
    @Argument(help: "The token, its name, its id (jti), or - to read one of them from standard input.", completion: Completion.names("tokens")) var token: String
    @Flag(help: "Revoke an id that the cluster has no record of: only named tokens are on record.") var unseen = false
    @OptionGroup var options: RevocationOptions

    func perform() async throws(CommandFailure) {
        let text = try TokenArgument.read(token)
        if let body = Self.body(ofToken: text) { return try await options.revoke(body, of: TokenArgument.claims(text)) }
        let remote = try options.connection.remote()
        if let known = try await Self.known(text, remote) {
            return try await options.revoke(["token_id": known["id"] ?? .null], of: known)
        }
        guard unseen else {
            throw .refused("no token of this name or id is on record, so nothing was revoked. A token without a name is not on record: give the token itself, or its id and --unseen")
        }
        try await options.revoke(["token_id": .string(text)])
    }

    /// Nil for what is no token, and then may be the name or the id of one.
    static func body(ofToken text: String) -> JSONObject? { TokenArgument.looksLikeToken(text) ? ["token": .string(text)] : nil }

    /// By its id, or by its name.
    static func known(_ text: String, _ remote: Remote) async throws(CommandFailure) -> JSON? {
        let tokens = try await remote.list("/1.0/tokens").arrayValue ?? []
        if let token = tokens.first(where: { $0["id"]?.stringValue == text }) { return token }
        let named = tokens.filter { $0["name"]?.stringValue == text }
        guard named.count <= 1 else {
            throw .refused("\(named.count) tokens have this name; give the id of one: \(named.compactMap { $0["id"]?.stringValue }.joined(separator: ", "))")
        }
        return named.first
    }
}

/// What every revocation takes.
struct RevocationOptions: ParsableArguments {
    @Option(help: "Why, for the record.") var reason: String?
    @Option(help: "committed (default): a majority has it on disk; everywhere: no member accepts it any more.") var wait: String?
    @OptionGroup var connection: ConnectionOptions

    /// - Parameter token: what is known of it: its subject, name and end.
    func revoke(_ what: JSONObject, of token: JSON? = nil) async throws(CommandFailure) {
        var body = what
        body["reason"] = reason.map(JSON.string)
        body["wait"] = wait.map(JSON.string)
        let revocation = try await connection.remote().post("/1.0/revocations", body)
        let index = Table.cell(revocation["index"])
        if let text = connection.format.text(of: revocation) {
            Terminal.out(text)
        } else {
            let until = what["before"]?.integerValue.map { "what was issued until \(RFC3339.text($0))" }
            Terminal.error("revoked at index \(index)\((Self.described(token) ?? until).map { ": \($0)" } ?? "")")
            if let members = revocation["members"] {
                connection.format.show(members, columns: [.init("MEMBER", "name"), .init("REFUSES BECAUSE", "reason")])
            }
        }
        guard wait == "everywhere", revocation["effective_everywhere"]?.boolValue != true else { return }
        throw .refused(
            "revoked at index \(index), but not every member is known to refuse it yet; look at `credence cluster status`, and run this again")
    }
}

extension RevocationOptions {
    private static func described(_ token: JSON?) -> String? {
        guard let token, let subject = (token["subject"] ?? token["sub"])?.stringValue else { return nil }
        let name = token["name"]?.stringValue.map { "\"\(Table.printable($0))\", " } ?? ""
        let end = token["expires_at"]?.stringValue ?? token["exp"]?.integerValue.map(RFC3339.text)
        return "\(name)of \(Table.printable(subject))" + (end.map { ", which would have ended at \($0)" } ?? "")
    }
}

struct RevocationCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "revocation", abstract: "What is revoked.", subcommands: [List.self, Remove.self])

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "The revocations, oldest first.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list("/1.0/revocations"),
                columns: [
                    .init("ID", "id"), .init("KIND", "kind"),
                    .init("WHAT") { $0["token_id"] ?? $0["subject"] ?? $0["certificate"] ?? $0["key_id"] ?? $0["session"] ?? $0["issuer"] },
                    .init("ISSUED UP TO", "before"), .init("REVOKED", "created_at"),
                    .init("BY", "created_by"), .init("REASON", "reason"),
                ])
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Withdraw the revocation of a subject or a certificate. A revoked token stays revoked.")
        @Argument(help: "The revocation's id.") var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().delete("/1.0/revocations/\(PercentEncoding.encode(id))")
        }
    }
}
