import ArgumentParser
import Bodies
import EventLoop
import JOSE

extension AuthorityCommand {
    struct ImportCRL: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "import-crl", abstract: "Import CRLs of trusted CAs. Every member enforces them.",
            usage: "credence authority import-crl [<options>] [<ca>] <file> ...",
            discussion: """
                Each CRL is imported for the CA that signed it. If you put the name or the fingerprint of a CA \
                before a single file, only that CA's CRL is imported.

                Example:
                  credence authority import-crl root.crl issuing.crl
                """)
        @Argument(
            help: ArgumentHelp(
                "File with complete CRLs, delta CRLs or both, in DER, PEM or base64.", valueName: "file"),
            completion: .file())
        var operands: [String]
        @Flag(
            help:
                "Accept a CRL that looks like a second partition, because its distribution point or its scope has changed."
        ) var moved: Bool = false
        @Flag(
            help:
                "The CA was restored from a backup. Accept a lower CRL number, and keep the revocations that the CRL omits."
        ) var restored: Bool = false
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            if operands.count == 1, !Self.isFile(operands[0]) {
                throw .usage(
                    "cannot read \(Table.printable(operands[0])); pass the CRL file, after the name of its CA or without one"
                )
            }
            guard operands.count == 2 else { return try await importAll(try RevocationListArgument.body(of: operands)) }
            let bytes: [UInt8] = try RevocationListArgument.body(of: [operands[1]])
            let remote: Remote = try connection.remote()
            let path: String
            do throws(CommandFailure) {
                path = try await AuthorityArgument.listTarget(operands[0], remote)
            } catch {
                // No CA has that name, so it may be a second file.
                guard error.httpStatus == 404, operands[0] != "-",
                    let first: String = try? RevocationListArgument.pem(operands[0])
                else { throw error }
                return try await importAll(
                    Array((first + (try RevocationListArgument.pem(in: bytes, from: operands[1]))).utf8))
            }
            if restored { try await remote.requireVersion(minor: 8, alternative: "raise the CRL number at the CA") }
            connection.format.show(try await send(bytes, to: path, at: remote))
        }

        private static func isFile(_ operand: String) -> Bool { operand == "-" || PrivateFile.exists(operand) }

        private func importAll(_ bytes: [UInt8]) async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
            try await remote.requireVersion(minor: 8, alternative: "pass the name of the CA before the file")
            let result: Body<ImportedCRLsFields> = try await send(bytes, to: "/1.0/crls", at: remote).decoded(
                as: ImportedCRLsFields.self)
            connection.format.show(
                result.crls,
                columns: [
                    .init("CA", \.issuer), .init("CRL NUMBER", \.number), .init("ENTRIES", \.entries),
                    .init("NEXT UPDATE", \.nextUpdate),
                ])
        }

        private func send(_ bytes: [UInt8], to path: String, at remote: Remote) async throws(CommandFailure) -> JSON {
            var query: String = moved ? "?moved=true" : ""
            if restored { query = "?restored=true" }
            let target: String = try await change.target(path + query, at: remote)
            return change.report(try await remote.put(target, bytes, contentType: "application/pkix-crl"))
        }
    }
}
