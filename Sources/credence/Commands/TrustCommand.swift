import ArgumentParser
import Crypto
import EventLoop
import FoundationEssentials
import HTTP
import Intake
import JOSE
import Notation

struct TrustCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "trust", abstract: "Manage the trust store of client certificates (mTLS).",
        subcommands: [
            List.self, Add.self, AddCertificate.self, Show.self, Explain.self, Edit.self, Remove.self, Issue.self,
            CertificateRenewCommand.self, ListTokens.self, RevokeToken.self,
        ], aliases: ["cert"])

    /// - Parameter certificate: A name, a fingerprint or a fingerprint prefix.
    static func target(_ certificate: String, _ remote: Remote) async throws(CommandFailure) -> String {
        "/1.0/certificates/\(PercentEncoding.encode(try await TrustArgument.fingerprint(certificate, remote)))"
    }
}

/// The access options of a trust store entry, shared by all commands that create or change one.
struct TrustConditions: ParsableArguments {
    @Flag(
        inversion: .prefixedNo,
        help:
            "A restricted client has no administrative access and can use only the projects in --project. An unrestricted client is a cluster administrator."
    )
    var restricted: Bool?
    @Option(
        help:
            "Project that a restricted client can use. Separate with commas or repeat the option. An empty value means none."
    )
    var project: [String] = []
    /// Unlike `--project`, it keeps only its last value.
    @Option(name: .customLong("projects"), help: .hidden) var projectList: String?

    var projects: String? {
        let all: [String] = project + [projectList].compactMap(\.self)
        return all.isEmpty ? nil : all.joined(separator: ",")
    }

    func write(to body: inout JSONObject) {
        if let restricted { body["restricted"] = .bool(restricted) }
        if let projects { body["projects"] = .strings(projects.split(separator: ",").map(String.init)) }
    }

    /// As in Incus, projects have no effect on an unrestricted client. A user who names projects probably expects a
    /// restriction.
    ///
    /// - Parameter entry: The current entry, or nil for a new one.
    func warnIfUnrestricted(_ entry: JSON? = nil) {
        guard projects?.isEmpty == false, restricted == nil, entry?["restricted"] != true else { return }
        Terminal.error(
            "WARNING: --project has no effect without --restricted; an unrestricted client is a cluster administrator")
    }
}

extension TrustCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List trusted certificates, including those of members.",
            discussion: "A filter omits the certificates of members.")
        @Option(help: ListFilter.expiresBeforeHelp) var expiresBefore: String?
        @Option(help: ListFilter.unusedForHelp) var unusedFor: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await ListFilter(expiresBefore: expiresBefore, unusedFor: unusedFor).list(
                    "/1.0/certificates?recursion=1", id: "fingerprint", at: connection),
                columns: [
                    .init("FINGERPRINT") { $0["fingerprint"]?.stringValue.map { .string(String($0.prefix(12))) } },
                    .init("TYPE", "type"), .init("NAME", "name"), .init("RESTRICTED", "restricted"),
                    .init("PROJECTS", "projects"),
                    .init("DESCRIPTION", "description"), .init("REVOKED", "revoked"), LastUseColumn.column,
                    .init("EXPIRES", Self.expiry),
                ])
        }

        private static func expiry(of entry: JSON) -> JSON? {
            entry["certificate"]?.stringValue.flatMap { try? PEM.decode($0).first }.flatMap {
                CertificateEnd.seconds(ofDER: $0.bytes)
            }.map { .string(RFC3339.text($0)) }
        }
    }

    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract:
                "Create an enrollment token that lets a client add its own certificate to the trust store.",
            discussion:
                """
                Only the token is printed to standard output. It can be used once: with `credence remote \
                add`, `incus remote add` or `lxc remote add`, or as trust_token in POST /1.0/certificates.

                Example:
                  credence trust add alice-laptop --restricted --project web
                """
        )
        @Argument(help: "Name for the client's entry in the trust store.") var name: String
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let exists = try await existing.skips("a certificate or enrollment token for \(name)", connection.format) {
                () async throws(CommandFailure) in
                let resources = try ExistingResources(remote: connection.remote())
                if let certificate = try await resources.certificate(named: name) { return certificate }
                return try await resources.unusedToken(for: name) { $0["request"]?["name"] }
            }
            if exists { return }
            var body: JSONObject = ["name": .string(name), "type": "client", "token": true]
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            let operation = try await connection.remote().post("/1.0/certificates", body)
            guard let metadata = operation["metadata"] else {
                throw .refused(
                    "the member's response does not contain a token; check that the CLI and the member run the same version"
                )
            }
            let text = AddTokens.text(of: metadata, for: name)
            let answer: JSONObject = [
                "name": .string(name), "token": .string(text), "expires_at": metadata["expiresAt"] ?? .null,
            ]
            if let shown = connection.format.text(of: .object(answer)) { return Terminal.out(shown) }
            Terminal.error(
                metadata["expiresAt"].map { "expires \(Table.cell($0))" }
                    ?? "the token does not expire; revoke it with `credence trust revoke-token`")
            Terminal.out(text)
        }
    }

    struct AddCertificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Add a client certificate to the trust store.",
            discussion: """
                Example:
                  credence trust add-certificate client.crt --name ci --restricted
                """)
        @Argument(help: "Certificate file.", completion: .file()) var file: String
        @Option(help: "Display name. Default: the certificate's common name.") var name: String?
        @Option(help: "Access type: client, or metrics (can only read metrics).") var type = "client"
        @Option(help: "Free-text description.") var description: String?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            var body: JSONObject = ["type": .string(type), "certificate": .string(try FileArgument.client(file))]
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            let exists = try await existing.skips("an entry for this certificate", connection.format) {
                () async throws(CommandFailure) in
                try await ExistingResources(remote: remote).entry(
                    in: "certificates", pem: body["certificate"]?.stringValue)
            }
            if exists { return }
            _ = try await remote.post("/1.0/certificates", body)
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show a trusted certificate.")
        @Argument(
            help: "Name, fingerprint or fingerprint prefix of the certificate.",
            completion: Completion.names("certificates"))
        var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            connection.format.show(try await remote.get(try await TrustCommand.target(fingerprint, remote)))
        }
    }

    struct Explain: Verb {
        static let configuration = CommandConfiguration(
            abstract:
                "Explain why a client certificate is accepted or rejected.",
            discussion: """
                Shows the result of each check and the likely cause of a failure. Exits with code 4 if the \
                certificate is rejected.
                """
        )
        @Argument(
            help:
                "Certificate file, including any intermediates that the client sends, or the name or fingerprint of a trusted certificate.",
            completion: .file()) var certificate: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let text =
                PrivateFile.exists(certificate)
                ? try FileArgument.chain(certificate) : try await whole(certificate, remote)
            let explanation = try await remote.post("/1.0/certificates/explain", ["certificate": .string(text)])
            ExplanationText.show(explanation, connection.format)
            try Verdict.requireDecided(explanation)
            if explanation["valid"]?.boolValue != true {
                throw .tokenInvalid("the certificate was rejected: \(Table.cell(explanation["reason"]))")
            }
        }

        private func whole(_ certificate: String, _ remote: Remote) async throws(CommandFailure) -> String {
            let known = try await remote.get(try await TrustCommand.target(certificate, remote))
            return known["certificate"]?.stringValue ?? ""
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract:
                "Change a trust store entry. Only the options that you pass are changed."
        )
        @Argument(
            help: "Name, fingerprint or fingerprint prefix of the certificate.",
            completion: Completion.names("certificates"))
        var fingerprint: String
        @Option(help: "New name.") var name: String?
        @Option(help: "New description.") var description: String?
        @Option(
            help: "File with a replacement certificate. The old certificate is no longer trusted.", completion: .file())
        var certificate: String?
        @Flag(
            inversion: .prefixedNo,
            help: "Whether the client can renew this certificate. Only for certificates from the cluster CA.")
        var renewable: Bool?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            if let certificate { body["certificate"] = .string(try FileArgument.client(certificate)) }
            body["renewable"] = renewable.map(JSON.bool)
            conditions.write(to: &body)
            guard !body.members.isEmpty else {
                throw .usage(
                    "nothing to change; pass --name, --description, --restricted, --no-restricted, --project, --renewable, --no-renewable or --certificate"
                )
            }
            let remote = try connection.remote()
            let target = try await TrustCommand.target(fingerprint, remote)
            if conditions.projects != nil { conditions.warnIfUnrestricted(try await remote.get(target)) }
            _ = try await remote.patch(target, body)
            // Members before 0.3.0 ignore the field.
            if renewable == true, certificate == nil, try await remote.get(target)["renewable"] == nil {
                throw .refused("this member is too old to make a certificate renewable; upgrade the cluster")
            }
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Remove a certificate from the trust store. Tokens signed with its key are rejected too.")
        @Argument(
            help: "Name, fingerprint or fingerprint prefix of the certificate.",
            completion: Completion.names("certificates"))
        var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            _ = try await remote.delete(try await TrustCommand.target(fingerprint, remote))
        }
    }

    struct Issue: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Issue a client certificate from the cluster CA and add it to the trust store.",
            discussion: """
                Without --csr, the command generates a private key locally and writes OUT.key and OUT.crt. With \
                --csr, it signs the request and prints the certificate in PEM format, or writes it to --out.

                Example:
                  credence trust issue --name ci --out ci --restricted
                """)
        @Option(help: "Common name of the certificate, also used as the name of its trust store entry.") var name:
            String
        @Option(help: "File with a PKCS #10 certificate signing request.", completion: .file()) var csr: String?
        @Option(help: .hidden) var days: String?
        @Option(
            name: [.long, .customLong("ttl")],
            help: "Lifetime of the certificate (12h, 7d), at least 30s. Default: 90d.") var expiresIn: String?
        @Flag(help: "Let the client renew the certificate with `credence trust renew`, until it is revoked.")
        var renewable = false
        @Option(help: "Free-text description.") var description: String?
        @Option(
            help:
                "Output path without the .key and .crt extensions. With --csr, the certificate file.",
            completion: .file()) var out: String?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let exists = try await existing.skips("a certificate named \(name)", connection.format) {
                () async throws(CommandFailure) in
                try await ExistingResources(remote: remote).certificate(named: name)
            }
            if exists { return }
            guard let csr else { return try await issueWithKey(remote) }
            let answer = try await issue(FileArgument.request(csr), remote)
            guard let pem = answer["certificate"]?.stringValue else {
                throw .refused(
                    "the member's response does not contain a certificate; check that the CLI and the member run the same version"
                )
            }
            if let out { try write(pem, to: out, answer) }
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            if out == nil { Terminal.out(pem) }
        }

        private func issueWithKey(_ remote: Remote) async throws(CommandFailure) {
            guard let out else {
                throw .usage(
                    "pass --out BASE to generate a key and certificate (BASE.key, BASE.crt), or --csr FILE to use an existing key"
                )
            }
            let new = try CertificateIssue(base: out)
            let answer: JSON
            do throws(CommandFailure) {
                answer = try await issue(new.request(for: name), remote)
            } catch {
                Terminal.remove(new.keyPath)
                throw error
            }
            guard let pem = answer["certificate"]?.stringValue else {
                throw .refused(
                    "the member's response does not contain a certificate; check that the CLI and the member run the same version"
                )
            }
            try write(pem, to: new.certificatePath, answer)
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            Terminal.error(
                "wrote \(new.keyPath) and \(new.certificatePath); this client \(conditions.restricted == true ? "is restricted" : "is a cluster administrator"). To test the certificate, run:"
            )
            Terminal.error(
                "    curl --cert \(ShellWord.quoted(new.certificatePath)) --key \(ShellWord.quoted(new.keyPath)) --cacert authority.crt https://MEMBER:8443/1.0    (authority.crt: credence cluster certificate --authority)"
            )
        }

        private func issue(_ request: String, _ remote: Remote) async throws(CommandFailure) -> JSON {
            var body: JSONObject = ["name": .string(name), "certificate_request": .string(request)]
            guard days == nil || expiresIn == nil else { throw .usage("pass only one of --days and --expires-in") }
            if let expiresIn { body["expires_in"] = .integer(try Lifetime.seconds(expiresIn, option: "--expires-in")) }
            if renewable { body["renewable"] = true }
            if let days {
                if let number = Int64(days) {
                    body["days"] = .integer(number)
                } else {
                    body["days"] = .integer(try Lifetime.days(days, option: "--days"))
                }
            }
            body["description"] = description.map(JSON.string)
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            return try await remote.post("/1.0/certificates/issue", body)
        }

        private func write(_ pem: String, to path: String, _ answer: JSON) throws(CommandFailure) {
            guard FileManager.default.createFile(atPath: path, contents: Data(pem.utf8)) else {
                throw .refused(
                    "the certificate was issued and is trusted, but \(path) cannot be written; retrieve the certificate with `credence trust show \(answer["fingerprint"]?.stringValue?.prefix(12) ?? "")`"
                )
            }
        }
    }

    struct ListTokens: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List unused enrollment tokens, or print one of them again.")
        @Argument(help: "Client name that the token was created for. If given, only that token is printed.")
        var name: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let tokens = try await AddTokens.running(connection.remote())
            if let name {
                guard
                    let metadata = tokens.last(where: { $0["metadata"]?["request"]?["name"]?.stringValue == name })?[
                        "metadata"]
                else {
                    throw .refused("there is no enrollment token named \"\(name)\"; see `credence trust list-tokens`")
                }
                guard metadata["secret"]?.stringValue != "" else {
                    throw .refused(
                        "the token is still valid but cannot be shown again, because it was created before the cluster's encryption key was rotated or by an older version"
                    )
                }
                let text = AddTokens.text(of: metadata, for: name)
                let shown: JSON = [
                    "name": .string(name), "token": .string(text), "expires_at": metadata["expiresAt"] ?? .null,
                ]
                return Terminal.out(connection.format.text(of: shown) ?? text)
            }
            connection.format.show(
                .array(tokens),
                columns: [
                    .init("NAME") { $0["metadata"]?["request"]?["name"] }, .init("ID", "id"),
                    .init("RESTRICTED") { $0["metadata"]?["request"]?["restricted"] },
                    .init("EXPIRES") { $0["metadata"]?["expiresAt"] },
                ])
        }
    }

    struct RevokeToken: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke an enrollment token.")
        @Argument(help: "Name of the token, or its ID if several tokens have the same name.") var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let found = try await AddTokens.running(remote).filter {
                $0["id"]?.stringValue == name || $0["metadata"]?["request"]?["name"]?.stringValue == name
            }
            guard let id = found.first?["id"]?.stringValue else {
                throw .refused("there is no enrollment token named \"\(name)\"; see `credence trust list-tokens`")
            }
            guard found.count == 1 else {
                throw .refused(
                    "\(found.count) enrollment tokens are named \"\(name)\"; pass the ID shown by `credence trust list-tokens`"
                )
            }
            _ = try await remote.delete("/1.0/operations/\(PercentEncoding.encode(id))")
        }
    }
}

private enum AddTokens {
    /// As in Incus, the client assembles the token from the operation's metadata.
    static func text(of metadata: JSON, for name: String) -> String {
        var token: JSONObject = [
            "client_name": .string(name), "fingerprint": metadata["fingerprint"] ?? .null,
            "addresses": metadata["addresses"] ?? .null,
            "secret": metadata["secret"] ?? .null, "expires_at": metadata["expiresAt"] ?? "0001-01-01T00:00:00Z",
        ]
        token["authority"] = metadata["authority"]
        return Base64.encode(JSON.object(token).encoded())
    }

    /// Join tokens are listed by `credence cluster list-tokens`.
    static func running(_ remote: Remote) async throws(CommandFailure) -> [JSON] {
        let operations = try await remote.get("/1.0/operations?recursion=1")["running"]?.arrayValue ?? []
        return operations.filter { $0["metadata"]?["request"] != nil }
    }
}

/// A small file that a command sends.
enum TextFile {
    static let bytesMax = 64 << 10

    static func read(_ path: String, bytesMax: Int = bytesMax) throws(CommandFailure) -> String {
        PlainText.of(try FileArgument.read(path, bytesMax: bytesMax))
    }
}
