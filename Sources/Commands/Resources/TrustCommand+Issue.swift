import ArgumentParser
import Bodies
import Crypto
import EventLoop
import FoundationEssentials
import HTTP
import Intake
import JOSE
import Notation

extension TrustCommand {
    struct Issue: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Issue a client certificate from the cluster CA and add it to the trust store.",
            discussion: """
                Without --csr, the command generates a private key locally and writes OUT.key and OUT.crt. With \
                --csr, it signs the request and prints the certificate in PEM format, or writes it to --out.

                Example:
                  credence trust issue --name ci --out ci --project orders
                """)
        @Option(help: "Common name of the certificate, also used as the name of its trust store entry.") var name:
            String
        @Option(help: "File with a PKCS #10 certificate signing request.", completion: .file()) var csr: String?
        @Option(
            name: [.long, .customLong("ttl")],
            help: "Lifetime of the certificate, in seconds or with a unit (12h, 7d), at least 30s. Default: 90d.")
        var expiresIn: String?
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
            _ = try conditions.restrictionOfNewItem()
            let remote = try connection.remote()
            let exists = try await existing.skips("a certificate named \(name)", connection.format) {
                () async throws(CommandFailure) in
                try conditions.checking(existing: await ExistingResources(remote: remote).certificate(named: name))
            }
            if exists { return }
            guard let csr else { return try await issueWithKey(remote) }
            let issued = try await issue(FileArgument.request(csr), remote)

            if let out { try write(issued, to: out) }
            if let text = connection.format.text(of: issued.json) { return Terminal.out(text) }
            if out == nil { Terminal.out(issued.certificate) }
        }

        private func issueWithKey(_ remote: Remote) async throws(CommandFailure) {
            guard let out else {
                throw .usage(
                    "pass --out BASE to generate a key and certificate (BASE.key, BASE.crt), or --csr FILE to use an existing key"
                )
            }
            let files = try CertificateIssue(base: out)
            let issued: Body<IssuedCertificateFields>
            do throws(CommandFailure) {
                issued = try await issue(files.request(for: name), remote)
            } catch {
                try? PrivateFile.discard(files.keyPath)
                throw error
            }

            try write(issued, to: files.certificatePath)
            if let text = connection.format.text(of: issued.json) { return Terminal.out(text) }
            let access = try conditions.restrictionOfNewItem() ? "is restricted" : "is a cluster administrator"
            Terminal.error(
                "wrote \(files.keyPath) and \(files.certificatePath); this client \(access). To test the certificate, run:"
            )
            Terminal.error(
                "    curl --cert \(ShellWord.quoted(files.certificatePath)) --key \(ShellWord.quoted(files.keyPath)) --cacert authority.crt https://MEMBER:8443/1.0    (authority.crt: `credence cluster certificate --authority`)"
            )
        }

        private func issue(_ request: String, _ remote: Remote) async throws(CommandFailure) -> Body<
            IssuedCertificateFields
        > {
            var body = Body<IssueRequestFields> {
                $0.name = name
                $0.request.certificateRequest = request
            }
            if let expiresIn { body.expiresIn = try Lifetime.seconds(expiresIn, option: "--expires-in") }
            if renewable { body.renewable = true }
            body.description = description
            body.restricted = try conditions.restrictionOfNewItem()
            body.projects = conditions.projectNames
            return try await remote.post("/1.0/certificates/issue", body.object).decoded(
                as: IssuedCertificateFields.self)
        }

        private func write(_ issued: Body<IssuedCertificateFields>, to path: String) throws(CommandFailure) {
            guard FileManager.default.createFile(atPath: path, contents: Data(issued.certificate.utf8)) else {
                throw .refused(
                    "the certificate was issued and is trusted, but \(path) cannot be written; retrieve the certificate with `credence trust show \(issued.fingerprint.prefix(12))`"
                )
            }
        }
    }
}
