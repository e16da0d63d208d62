import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import Intake
import JOSE
import Notation

extension TrustCommand {
    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract:
                "Create an enrollment token that lets a client add its own certificate to the trust store.",
            discussion:
                """
                Only the token is printed to standard output. It can be used once: with `credence remote \
                add`, `incus remote add` or `lxc remote add`, or as trust_token in POST /1.0/certificates.

                Example:
                  credence trust add alice-laptop --project web
                """
        )
        @Argument(help: "Name for the client's entry in the trust store.") var name: String
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            try checkNameIsNotAFile()
            let isRestricted: Bool = try conditions.restrictionOfNewItem()
            let exists = try await existing.skips("a certificate or enrollment token for \(name)", connection.format) {
                () async throws(CommandFailure) in
                let resources = try ExistingResources(remote: connection.remote())
                if let certificate = try await resources.certificate(named: name) {
                    return try conditions.checking(existing: certificate)
                }
                return try await resources.unusedToken(for: name) { $0.request?.name }
            }
            if exists { return }
            var body = Body<NewCertificateFields> {
                $0.entry.name = name
                $0.entry.type = "client"
                $0.token = true
            }
            body.entry.restricted = isRestricted
            body.entry.projects = conditions.projectNames
            let metadata = try await connection.remote().post("/1.0/certificates", body.object).decoded(
                as: OperationFields.self
            ).metadata
            let text = EnrollmentTokens.text(of: metadata, for: name)
            let result: JSONObject = [
                "name": .string(name), "token": .string(text), "expires_at": metadata[\.expiresAt] ?? .null,
            ]
            if let shown = connection.format.text(of: .object(result)) { return Terminal.out(shown) }
            Terminal.error(
                metadata[\.expiresAt].map { "expires \(Table.cell($0))" }
                    ?? "the token does not expire; revoke it with `credence trust revoke-token`")
            Terminal.out(text)
        }

        /// `authority add` takes a file, so users expect the same here. Throws if the name is clearly the path of a
        /// certificate file, and warns if it may be one.
        private func checkNameIsNotAFile() throws(CommandFailure) {
            let advice: String =
                "to trust a certificate, run `credence trust add-certificate \(ShellWord.quoted(name))` with the same options"
            let isCertificate: Bool = PrivateFile.exists(name) && (try? FileArgument.chain(name)) != nil
            // A script may keep a client's certificate in a file that has the client's name.
            if isCertificate, name.contains(".") || name.contains("/") {
                throw .usage("this is a certificate file, but this command takes the name of a client; \(advice)")
            }
            let resemblesPath: Bool =
                ["/", "./", "../"].contains(where: name.hasPrefix)
                || [".crt", ".cer", ".pem", ".der", ".key", ".csr"].contains(where: name.lowercased().hasSuffix)
            if isCertificate || resemblesPath {
                Terminal.error("WARNING: this command creates an enrollment token and reads no file; \(advice)")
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
            let tokens = try await EnrollmentTokens.unused(connection.remote())
            if let name {
                guard
                    let metadata = tokens.last(where: { $0.metadata.request?.name == name })?.metadata
                else {
                    throw .notFound("there is no enrollment token named \"\(name)\"; see `credence trust list-tokens`")
                }
                guard !metadata.secret.isEmpty else { throw .tokenSecretUnavailable }
                let text = EnrollmentTokens.text(of: metadata, for: name)
                let shown: JSON = [
                    "name": .string(name), "token": .string(text), "expires_at": metadata[\.expiresAt] ?? .null,
                ]
                return Terminal.out(connection.format.text(of: shown) ?? text)
            }
            connection.format.show(
                tokens,
                columns: [
                    .init("NAME") { $0.metadata.request?[\.name] }, .init("ID", \.id).optional(),
                    .init("RESTRICTED") { $0.metadata.request?[\.restricted] },
                    .init("EXPIRES") { $0.metadata[\.expiresAt] },
                ])
        }
    }

    struct RevokeToken: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke an enrollment token.")
        @Argument(help: "Name of the token, or its ID if several tokens have the same name.") var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let found = try await EnrollmentTokens.unused(remote).filter {
                $0.id == name || $0.metadata.request?.name == name
            }
            guard let id = found.first?.id else {
                throw .notFound("there is no enrollment token named \"\(name)\"; see `credence trust list-tokens`")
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

private enum EnrollmentTokens {
    /// Assembles the token from its parts, which members of every version return.
    static func text(of metadata: Body<OperationMetadataFields>, for name: String) -> String {
        AddTokenText.text(
            name: name, fingerprint: metadata.fingerprint, authority: metadata.authority, addresses: metadata.addresses,
            secret: metadata.secret, expiresAt: metadata.expiresAt)
    }

    /// Join tokens are listed by `credence cluster list-tokens`.
    static func unused(_ remote: Remote) async throws(CommandFailure) -> [Body<OperationFields>] {
        try await remote.operations().filter { $0.metadata.request != nil }
    }
}
