import ArgumentParser
import Bodies
import Crypto
import Intake
import JOSE
import Notation

extension KeyCommand {
    struct Import: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Import a key from another system, so that every member accepts the tokens it signed.",
            discussion: """
                The value of --kind selects the input format:

                forest  keystore.json, the encrypted keystore file, or their directory
                lotus   the file \(NodeKeystore.lotusFileName) in a node's keystore, its
                        directory, or the output of lotus-shed
                jwk     a private or symmetric JWK, alone or in a set; it keeps its kid
                pem     a private key in PEM, DER or PKCS #12 format, encrypted or not

                An imported key pair becomes a signing key of the cluster, like a key from `credence key \
                rotate`. A keystore is decrypted locally, and only its token signing secret is sent to the \
                cluster.

                Example:
                  credence key import --kind pem signing.key --algorithm RS256
                """)

        @Option(help: "Input format: \(Kind.namesText).") var kind: Kind
        @Option(help: "Display name of the node (forest and lotus only).") var name: String?
        @Option(help: "File with the passphrase of an encrypted key or Forest keystore. Default: $\(ForestPassphrase.variable) for a Forest keystore, otherwise a prompt.")
        var passphraseFile: String?
        @Option(help: "Signing algorithm, if the key does not specify one (jwk and pem only). RSA keys need one.") var algorithm: String?
        @Option(help: "For pem, the key ID (kid) in the key's tokens (default: the RFC 7638 thumbprint). For jwk, the key to select from a set.") var kid: String?
        @Option(help: "Minimum delay before the key starts signing, in seconds or with a unit (jwk and pem only).") var activateIn: String?
        @Flag(inversion: .prefixedNo, help: "Let the tokens of a node's secret call and administer the cluster. By default, members only verify them for services. Import the secret again to change this.")
        var admin: Bool?
        @Argument(help: "File or directory to import from, or - for standard input.") var path: String
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        enum Kind: String, ExpressibleByArgument, CaseIterable {
            case forest, lotus, jwk, pem

            static var namesText: String { allCases.map(\.rawValue).joined(separator: ", ") }
        }

        func perform() async throws(CommandFailure) {
            guard admin == nil || !existing.ifNotExists else {
                throw .usage("--admin and --no-admin also change a stored secret, so omit --if-not-exists; importing a secret again is no error")
            }
            let remote = try connection.remote()
            do throws(CommandFailure) {
                connection.format.show(try await remote.post("/1.0/keys/import", try body().object))
            } catch {
                // The member derives the kid. Importing a node's secret again is never an error.
                guard existing.ifNotExists, error.code == .signingKeyExists else { throw error }
                IfNotExists.report([:], "a signing key with this kid", connection.format)
            }
        }

        func body() throws(CommandFailure) -> Body<KeyImportFields> {
            var body = Body<KeyImportFields> { $0.kind = kind.rawValue }
            body.name = name
            body.admin = admin
            body.algorithm = algorithm
            if kind != .jwk { body.kid = kid }
            if let activateIn { body.activateIn = try Lifetime.seconds(activateIn, option: "--activate-in") }
            switch kind {
            case .forest: body.privateKey = Self.base64(try forestSecret())
            case .lotus: body.privateKey = Self.base64(try lotusSecret())
            case .jwk: body.jwk = try jwk()
            case .pem:
                body.pem = FileArgument.pem(try FileArgument.key(in: try ImportSource(path, inFolder: []), passphraseFile: passphraseFile))
            }
            return body
        }

        private static func base64(_ secret: SecretBytes) -> String {
            secret.withSpan { span in Base64.encode(span.indices.map { span[$0] }) }
        }

        private func jwk() throws(CommandFailure) -> JSONObject {
            let source = try ImportSource(path, inFolder: [])
            do throws(KeySetFile.Flaw) {
                return try KeySetFile.key(source.bytes, keyID: kid)
            } catch {
                throw .refused("\(source.name): \(error)")
            }
        }

        private func lotusSecret() throws(CommandFailure) -> SecretBytes {
            let source = try ImportSource(path, inFolder: [NodeKeystore.lotusFileName, "keystore/\(NodeKeystore.lotusFileName)"])
            do throws(NodeKeystore.Failure) {
                return try NodeKeystore.lotus(source.bytes)
            } catch {
                throw .refused("\(source.name): \(error)")
            }
        }

        private func forestSecret() throws(CommandFailure) -> SecretBytes {
            let source = try ImportSource(path, inFolder: ["keystore.json", "keystore"])
            guard !NodeKeystore.isEncryptedForest(source.bytes) else { return try open(source) }
            do throws(NodeKeystore.Failure) {
                return try NodeKeystore.forest(source.bytes)
            } catch {
                throw .refused("\(source.name): \(error)")
            }
        }

        private func open(_ source: ImportSource) throws(CommandFailure) -> SecretBytes {
            let passphrase = try ForestPassphrase.find(file: passphraseFile)
            do throws(NodeKeystore.Failure) {
                return try NodeKeystore.encryptedForest(source.bytes, passphrase: passphrase)
            } catch {
                throw .refused("\(source.name): \(error)")
            }
        }
    }
}

/// Where the passphrase of a Forest keystore comes from. It stays in this process.
enum ForestPassphrase {
    /// The one that Forest itself reads.
    static let variable = "FOREST_KEYSTORE_PHRASE"

    static func find(file: String?) throws(CommandFailure) -> SecretBytes {
        if let file { return try Passphrase.read(file) }
        if let text = Terminal.environment(variable) { return SecretBytes(Array(text.utf8)) }
        guard Terminal.isInteractive, let secret = Terminal.readSecret(prompt: "Forest keystore passphrase: ") else {
            throw .usage("the keystore is encrypted; pass --passphrase-file FILE or set \(variable)")
        }
        return secret
    }
}
