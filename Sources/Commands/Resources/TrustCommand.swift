import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Notation

/// `credence trust`.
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

    /// The change has succeeded, even if its caller can no longer read the entry.
    private static func confirm(_ opening: String, fingerprint: String, _ remote: Remote) async {
        let entry = try? await remote.get("/1.0/certificates/\(fingerprint)", as: CertificateFields.self)
        CertificateText.confirm(opening, name: entry?.name, fingerprint: entry?.fingerprint ?? fingerprint)
    }

    static func fingerprint(ofPEM pem: String?) -> String? {
        pem.flatMap { try? Certificate(pem: $0) }?.fingerprint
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
            let entries = try await ListFilter(expiresBefore: expiresBefore, unusedFor: unusedFor).list(
                "/1.0/certificates?recursion=1", by: \CertificateFields.fingerprint, at: connection)
            connection.format.show(
                connection.format.isTableOnTerminal ? sortedForReading(entries) : entries,
                columns: [
                    .init("FINGERPRINT") { .string(String($0.fingerprint.prefix(12))) },
                    .init("TYPE", \.type).optional(priority: 1), .init("NAME", \.name),
                    .init("RESTRICTED", \.restricted),
                    .init("PROJECTS", \.projects).optional(priority: 2),
                    .init("DESCRIPTION", \.description).optional(), .init("REVOKED", \.revoked).optional(),
                    .lastUse().optional(priority: 2),
                    .init("EXPIRES", Self.expiry).shortened(to: .date), .init("STATUS", \.status),
                ])
        }

        /// Sorts by expiry if the list is about expiries, and otherwise by name.
        private func sortedForReading(_ entries: [Body<CertificateFields>]) -> [Body<CertificateFields>] {
            let keys: [String] = entries.map { entry in
                let key: JSON? = expiresBefore == nil ? entry[\.name] : Self.expiry(of: entry)
                return key?.stringValue ?? ""
            }
            return zip(keys, entries).sorted { $0.0 < $1.0 }.map(\.1)
        }

        private static func expiry(of entry: Body<CertificateFields>) -> JSON? {
            guard let block = try? PEM.decode(entry.certificate).first,
                let seconds = CertificateEnd.seconds(ofDER: block.bytes)
            else { return nil }
            return .string(RFC3339.text(seconds))
        }
    }

    struct AddCertificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Add a client certificate to the trust store.",
            discussion: """
                Example:
                  credence trust add-certificate client.crt --name ci --project orders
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
            var body = Body<NewCertificateFields>()
            body.entry.type = type
            let chain: [Certificate] = try FileArgument.clientAndIssuers(file)
            body.entry.certificate = chain.first?.pem
            body.entry.name = name
            body.entry.description = description
            body.entry.restricted = try conditions.restrictionOfNewItem(ofType: type)
            body.entry.projects = conditions.projectNames
            let exists = try await existing.skips("an entry for this certificate", connection.format) {
                () async throws(CommandFailure) in
                let resources = ExistingResources(remote: remote)
                return try conditions.checking(
                    existing: try await resources.entry(in: "certificates", pem: body.entry.certificate))
            }
            if exists { return }
            _ = try await remote.post("/1.0/certificates", body.object)
            guard let added: String = TrustCommand.fingerprint(ofPEM: body.entry.certificate) else { return }
            await TrustCommand.confirm("Trusted the certificate", fingerprint: added, remote)
            await UntrustedIssuerWarning.show(for: chain, at: remote)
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
            let entry: JSON = try await remote.get(try await TrustCommand.target(fingerprint, remote))
            CertificateText.show(entry, connection.format)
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
            let text = try await pem(remote)
            let explanation = try await remote.post(
                "/1.0/certificates/explain", Body<CertificateExplainRequestFields> { $0.certificate = text }.object
            ).decoded(as: ExplanationFields.self)
            ExplanationText.show(explanation, connection.format)
            try Verdict.requireDecided(explanation.reason)
            if !explanation.valid {
                throw .tokenInvalid("the certificate was rejected: \(Table.cell(explanation[\.reason]))")
            }
        }

        /// Reads the file that the argument names, or else fetches the trusted certificate.
        private func pem(_ remote: Remote) async throws(CommandFailure) -> String {
            if PrivateFile.exists(certificate) { return try FileArgument.chain(certificate) }
            return try await remote.get(TrustCommand.target(certificate, remote), as: CertificateFields.self)
                .certificate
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
            var body = Body<CertificateChangeFields> {
                $0.entry.name = name
                $0.entry.description = description
                $0.renewable = renewable
            }
            if let certificate { body.entry.certificate = try FileArgument.client(certificate) }
            body.entry.restricted = try conditions.restriction()
            body.entry.projects = conditions.projectNames
            guard !body.object.isEmpty else {
                throw .usage(
                    "nothing to change; pass --name, --description, --restricted, --admin, --project, --renewable, --no-renewable or --certificate"
                )
            }
            let remote = try connection.remote()
            let target = try await TrustCommand.target(fingerprint, remote)
            try await remote.confirm(.patch, target, body.object)
            let previous = String(target.split(separator: "/").last ?? "")
            let current: String = TrustCommand.fingerprint(ofPEM: body.entry.certificate) ?? previous
            await TrustCommand.confirm("Changed the certificate", fingerprint: current, remote)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Remove a certificate from the trust store. Tokens signed with its key are rejected too.",
            discussion:
                "The certificate is rejected even if a trusted CA issued it. To trust it again, use `credence trust add-certificate`."
        )
        @Argument(
            help: "Name, fingerprint or fingerprint prefix of the certificate.",
            completion: Completion.names("certificates"))
        var fingerprint: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            try await remote.confirm(.delete, try await TrustCommand.target(fingerprint, remote))
        }
    }
}
