import ArgumentParser
import Bodies
import EventLoop
import JOSE

extension AuthorityCommand {
    struct ImportCRL: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "import-crl", abstract: "Import CRLs of trusted CAs. Every member enforces them.",
            discussion: """
                Each CRL is imported for the CA that signed it. If you put the name or the fingerprint of a CA \
                before a single file, only that CA's CRL is imported. A revoked certificate stays revoked even if a later \
                CRL omits it, unless it was only on hold.

                Example:
                  credence authority import-crl root.crl issuing.crl
                """)
        @Argument(
            help:
                "File with complete CRLs, delta CRLs or both, in DER, PEM or base64. It can also be the name or the fingerprint of a CA.",
            completion: .file())
        var fileOrCa: String
        @Argument(help: "Further CRL files.", completion: .file()) var files: [String] = []
        @Flag(
            help:
                "Undo the revocations that the CA's earlier CRLs had, and that these omit. Pass every current CRL of one CA."
        )
        var acceptRemovals: Bool = false
        @Flag(
            help:
                "These CRLs replace all of the CA's other CRLs, such as one with a previous distribution point. Its revocations stay in effect."
        )
        var moved: Bool = false
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard files.count == 1 else {
                guard fileOrCa == "-" || PrivateFile.exists(fileOrCa) else {
                    throw .usage(
                        "cannot read \(Table.printable(fileOrCa)); pass only CRL files, or the name of a CA and one file"
                    )
                }
                return try await importAll(try RevocationListArgument.body(of: [fileOrCa] + files))
            }

            let bytes: [UInt8] = try RevocationListArgument.body(of: files)
            let remote: Remote = try connection.remote()
            switch try await firstOperand(at: remote) {
            case .authority(let path):
                connection.format.show(try await send(bytes, to: path, at: remote))
            case .lists(let first):
                let second: String = try RevocationListArgument.pem(in: bytes, from: files[0])
                try await importAll(Array((first + second).utf8))
            }
        }

        private enum Operand {
            case authority(listPath: String)
            case lists(pem: String)
        }

        /// The name of a CA takes precedence over a file with that name.
        private func firstOperand(at remote: Remote) async throws(CommandFailure) -> Operand {
            do throws(CommandFailure) {
                return .authority(listPath: try await AuthorityArgument.listTarget(fileOrCa, remote))
            } catch {
                let isUnknownName: Bool = error.httpStatus == 404
                guard isUnknownName, fileOrCa != "-", let pem: String = try? RevocationListArgument.pem(fileOrCa) else {
                    throw error
                }
                return .lists(pem: pem)
            }
        }

        private func importAll(_ bytes: [UInt8]) async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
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
            let options: [String] = (acceptRemovals ? ["accept_removals=true"] : []) + (moved ? ["moved=true"] : [])
            let target: String = change.target(options.isEmpty ? path : path + "?" + options.joined(separator: "&"))
            return change.report(try await remote.put(target, bytes, contentType: "application/pkix-crl"))
        }
    }
}
