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
        commandName: "trust", abstract: "The client certificates that the cluster trusts.",
        subcommands: [
            List.self, Add.self, AddCertificate.self, Show.self, Explain.self, Edit.self, Remove.self, Issue.self,
            ListTokens.self, RevokeToken.self,
        ])

    /// - Parameter certificate: its name, or its fingerprint or the beginning of it.
    static func target(_ certificate: String, _ remote: Remote) async throws(CommandFailure) -> String {
        "/1.0/certificates/\(PercentEncoding.encode(try await TrustArgument.fingerprint(certificate, remote)))"
    }
}

/// What an entry says of its holder; shared by all that make or change one.
struct TrustConditions: ParsableArguments {
    @Flag(
        inversion: .prefixedNo,
        help:
            "Restricted: administers nothing, and uses the projects of --projects only. Not restricted: administers the cluster."
    )
    var restricted: Bool?
    @Option(help: "Projects of a restricted one, separated by commas; empty for none.") var projects: String?

    func write(to body: inout JSONObject) {
        if let restricted { body["restricted"] = .bool(restricted) }
        if let projects { body["projects"] = .strings(projects.split(separator: ",").map(String.init)) }
    }

    /// As in Incus, projects alone restrict nobody; who names some hardly means that.
    ///
    /// - Parameter entry: as it is now; nil for a new one.
    func warnIfUnrestricted(_ entry: JSON? = nil) {
        guard projects?.isEmpty == false, restricted == nil, entry?["restricted"] != true else { return }
        Terminal.error(
            "WARNING: --projects restricts nothing without --restricted: such a client administers the cluster")
    }
}

extension TrustCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "The trusted certificates, those of members among them.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().get("/1.0/certificates?recursion=1"),
                columns: [
                    .init("FINGERPRINT") { $0["fingerprint"]?.stringValue.map { .string(String($0.prefix(12))) } },
                    .init("TYPE", "type"), .init("NAME", "name"), .init("RESTRICTED", "restricted"),
                    .init("PROJECTS", "projects"),
                    .init("DESCRIPTION", "description"), .init("REVOKED", "revoked"),
                ])
        }
    }

    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract:
                "Make a token with which somebody adds their own certificate. Prints it on standard output, and nothing else there.",
            discussion:
                "The token is used once, with `lxc remote add`, `incus remote add`, or POST /1.0/certificates and trust_token."
        )
        @Argument(help: "The name under which its user is trusted.") var name: String
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["name": .string(name), "type": "client", "token": true]
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            let operation = try await connection.remote().post("/1.0/certificates", body)
            guard let metadata = operation["metadata"] else { throw .refused("the member's answer holds no token") }
            let text = AddTokens.text(of: metadata, for: name)
            let answer: JSONObject = [
                "name": .string(name), "token": .string(text), "expires_at": metadata["expiresAt"] ?? .null,
            ]
            if let shown = connection.format.text(of: .object(answer)) { return Terminal.out(shown) }
            Terminal.error(
                metadata["expiresAt"].map { "expires \(Table.cell($0))" }
                    ?? "does not expire; revoke it with `credence trust revoke-token`")
            Terminal.out(text)
        }
    }

    struct AddCertificate: Verb {
        static let configuration = CommandConfiguration(abstract: "Trust a certificate from now on, on every member.")
        @Argument(help: "The certificate's file.", completion: .file()) var file: String
        @Option(help: "For people. Default: the certificate's common name.") var name: String?
        @Option(help: "client, or metrics for one that reads metrics only.") var type = "client"
        @Option(help: "For people.") var description: String?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            var body: JSONObject = ["type": .string(type), "certificate": .string(try FileArgument.client(file))]
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            conditions.write(to: &body)
            conditions.warnIfUnrestricted()
            _ = try await remote.post("/1.0/certificates", body)
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "One certificate.")
        @Argument(
            help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("certificates"))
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
                "Why a client's certificate is accepted or not: each check in order, and the likely mistake. Exits with 4 when it is refused."
        )
        @Argument(
            help: "Its file, with what the client sends behind it; or the name or fingerprint of a trusted one.",
            completion: .file()) var certificate: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let text =
                PrivateFile.exists(certificate)
                ? try FileArgument.chain(certificate) : try await whole(certificate, remote)
            let explanation = try await remote.post("/1.0/certificates/explain", ["certificate": .string(text)])
            ExplanationText.show(explanation, connection.format)
            if explanation["valid"]?.boolValue != true {
                throw .tokenInvalid("the certificate is refused: \(Table.cell(explanation["reason"]))")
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
                "Change the given fields of an entry. A new certificate replaces the old one, which is no longer trusted."
        )
        @Argument(
            help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("certificates"))
        var fingerprint: String
        @Option(help: "A new name.") var name: String?
        @Option(help: "A new description.") var description: String?
        @Option(help: "The file of a new certificate.", completion: .file()) var certificate: String?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            body["name"] = name.map(JSON.string)
            body["description"] = description.map(JSON.string)
            if let certificate { body["certificate"] = .string(try FileArgument.client(certificate)) }
            conditions.write(to: &body)
            guard !body.members.isEmpty else {
                throw .usage(
                    "nothing to change: give --name, --description, --restricted, --no-restricted, --projects or --certificate"
                )
            }
            let remote = try connection.remote()
            let target = try await TrustCommand.target(fingerprint, remote)
            if conditions.projects != nil { conditions.warnIfUnrestricted(try await remote.get(target)) }
            _ = try await remote.patch(target, body)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "End the trust in a certificate and in what its key signed.")
        @Argument(
            help: "Its name, or its fingerprint or the beginning of it.", completion: Completion.names("certificates"))
        var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            _ = try await remote.delete(try await TrustCommand.target(fingerprint, remote))
        }
    }

    struct Issue: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Issue a client certificate from the cluster's CA, and trust it.",
            discussion: """
                `trust issue --name ci --out ci` makes a key here, ci.key, and its certificate, ci.crt. With --csr the key stays where it \
                is, and the certificate is printed in PEM, or written to --out.
                """)
        @Option(help: "The common name, and that of the entry.") var name: String
        @Option(help: "The file of a PKCS #10 request.", completion: .file()) var csr: String?
        @Option(help: "Days for which it is valid, or a duration such as \"6 weeks\". Default: 90.") var days: String?
        @Option(help: "For people.") var description: String?
        @Option(
            help:
                "With --csr, where to write the certificate; else where to put key and certificate, without .key and .crt.",
            completion: .file()) var out: String?
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            guard let csr else { return try await issueWithKey(remote) }
            let answer = try await issue(FileArgument.request(csr), remote)
            guard let pem = answer["certificate"]?.stringValue else {
                throw .refused("the member's answer holds no certificate")
            }
            if let out { try write(pem, to: out, answer) }
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            if out == nil { Terminal.out(pem) }
        }

        private func issueWithKey(_ remote: Remote) async throws(CommandFailure) {
            guard let out else {
                throw .usage(
                    "give --out BASE for a new key and its certificate (BASE.key, BASE.crt), or --csr FILE for a key that there is"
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
                throw .refused("the member's answer holds no certificate")
            }
            try write(pem, to: new.certificatePath, answer)
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            Terminal.error(
                "\(new.keyPath) and \(new.certificatePath) are written; its holder \(conditions.restricted == true ? "is restricted" : "administers the cluster"). Try it:"
            )
            Terminal.error(
                "    curl --cert \(new.certificatePath) --key \(new.keyPath) --cacert authority.crt https://MEMBER:8443/1.0    (authority.crt: credence cluster certificate --authority)"
            )
        }

        private func issue(_ request: String, _ remote: Remote) async throws(CommandFailure) -> JSON {
            var body: JSONObject = ["name": .string(name), "certificate_request": .string(request)]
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
                    "the certificate was issued and is trusted, but \(path) cannot be written; `credence trust show \(answer["fingerprint"]?.stringValue?.prefix(12) ?? "")` has it"
                )
            }
        }
    }

    struct ListTokens: Verb {
        static let configuration = CommandConfiguration(
            abstract: "The add tokens that nobody has used yet; with a name, that token itself.")
        @Argument(help: "The name under which its user would be trusted: prints the token again, and nothing else.")
        var name: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let tokens = try await AddTokens.running(connection.remote())
            if let name {
                guard
                    let metadata = tokens.last(where: { $0["metadata"]?["request"]?["name"]?.stringValue == name })?[
                        "metadata"]
                else {
                    throw .refused("there is no add token \"\(name)\"; see `credence trust list-tokens`")
                }
                guard metadata["secret"]?.stringValue != "" else {
                    throw .refused(
                        "the token can be used, but not shown again: it was made before the cluster's encryption key was rotated, or by an older version"
                    )
                }
                return Terminal.out(AddTokens.text(of: metadata, for: name))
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
        static let configuration = CommandConfiguration(abstract: "Cancel an add token.")
        @Argument(help: "Its name, or its id where several share the name.") var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let found = try await AddTokens.running(remote).filter {
                $0["id"]?.stringValue == name || $0["metadata"]?["request"]?["name"]?.stringValue == name
            }
            guard let id = found.first?["id"]?.stringValue else {
                throw .refused("there is no add token \"\(name)\"; see `credence trust list-tokens`")
            }
            guard found.count == 1 else {
                throw .refused(
                    "\(found.count) add tokens have the name \"\(name)\"; give the id that `credence trust list-tokens` shows"
                )
            }
            _ = try await remote.delete("/1.0/operations/\(PercentEncoding.encode(id))")
        }
    }
}

private enum AddTokens {
    /// The client builds it, as Incus has it.
    static func text(of metadata: JSON, for name: String) -> String {
        let token: JSONObject = [
            "client_name": .string(name), "fingerprint": metadata["fingerprint"] ?? .null,
            "addresses": metadata["addresses"] ?? .null,
            "secret": metadata["secret"] ?? .null, "expires_at": metadata["expiresAt"] ?? "0001-01-01T00:00:00Z",
        ]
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
