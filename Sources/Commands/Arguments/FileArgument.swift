package import Crypto
import EventLoop
import Intake
import Notation

/// Reads files named on the command line. They are parsed locally so that only the required part is sent. A private key
/// in the same file as a certificate is never sent with it.
package enum FileArgument {
    package static let bytesMax: Int = 1 << 20

    /// A private key, and the passphrase that decrypted it.
    private struct DecryptedKey {
        let key: PrivateKey
        let passphrase: SecretBytes?
    }

    /// Reads standard input if the path is `-`. Also reads pipes, such as a shell's `<(…)`. An empty file is an error.
    package static func read(_ path: String, bytesMax: Int = bytesMax) throws(CommandFailure) -> [UInt8] {
        guard path != "-" else { return try Terminal.readInput(bytesMax: bytesMax) }
        let unreadable = CommandFailure.refused("cannot read \(path); check that the file exists and is readable")
        guard let file = try? FileDescriptor.openForReading(path) else { throw unreadable }
        var bytes: [UInt8] = []
        while true {
            guard let chunk = try? file.readNext(path: path) else { throw unreadable }
            if chunk.isEmpty { break }
            guard bytes.count + chunk.count <= bytesMax else {
                throw .refused("\(path) is larger than the limit of \(bytesMax) bytes")
            }
            bytes += chunk
        }
        guard !bytes.isEmpty else { throw .refused("\(path) is empty") }
        return bytes
    }

    // MARK: - Certificates

    static func certificates(_ path: String) throws(CommandFailure) -> CertificateFile {
        try certificates(in: try read(path), from: path)
    }

    /// The file of `--ca`. It may be a bundle such as the system's, with far more certificates than a chain. An unreadable
    /// certificate in a bundle is skipped, which only reduces trust.
    static func trustedCertificates(_ path: String) throws(CommandFailure) -> [Certificate] {
        let bytes = try read(path)
        let end = Array("-----END CERTIFICATE-----".utf8)
        let pieces = bytes.split(separator: end)
        if pieces.count > PEM.blocksMax {
            let bundle = pieces.flatMap { (try? CertificateFile(Array($0) + end).certificates) ?? [] }
            if !bundle.isEmpty { return bundle }
        }
        return try certificates(in: bytes, from: path).certificates
    }

    static func certificates(in bytes: [UInt8], from path: String) throws(CommandFailure) -> CertificateFile {
        do throws(CertificateFile.Flaw) {
            do throws(CertificateFile.Flaw) {
                return try CertificateFile(bytes)
            } catch .passphraseWanted where Terminal.isInteractive {
                return try CertificateFile(bytes, passphrase: Terminal.readSecret(prompt: "Passphrase for \(path): "))
            }
        } catch .passphraseWanted {
            throw .refused(
                "\(path): this PKCS #12 file needs a passphrase, and there is no terminal to prompt on. Extract the certificate first: openssl pkcs12 -in \(ShellWord.quoted(path)) -nokeys -out certificate.pem"
            )
        } catch {
            throw .refused("\(path): \(error)")
        }
    }

    /// Returns the file's client certificate in PEM format.
    package static func client(_ path: String) throws(CommandFailure) -> String {
        try chosen(path) { (file) throws(CertificateFile.Flaw) in try file.client() }
    }

    /// Returns the client certificate followed by the file's other certificates, in PEM format.
    package static func chain(_ path: String) throws(CommandFailure) -> String {
        let all = try certificates(path).certificates
        guard let leaf = all.first(where: { !$0.isAuthority }) ?? all.first else { return "" }
        let others = all.filter { $0 != leaf }
        return ([leaf] + others).map(\.pem).joined()
    }

    package static func fingerprint(_ path: String) throws(CommandFailure) -> String {
        let pem = try client(path)
        guard let certificate = try? Certificate(pem: pem) else {
            throw .refused("\(path) does not contain a certificate")
        }
        return certificate.fingerprint
    }

    /// Returns the client certificate followed by its issuers, as far as the file has them.
    static func clientAndIssuers(_ path: String) throws(CommandFailure) -> [Certificate] {
        let file: CertificateFile = try certificates(path)
        do throws(CertificateFile.Flaw) { return try file.chain() } catch { throw .refused("\(path): \(error)") }
    }

    private static func chosen(
        _ path: String, _ choose: (CertificateFile) throws(CertificateFile.Flaw) -> Certificate
    ) throws(CommandFailure) -> String {
        let file = try certificates(path)
        do throws(CertificateFile.Flaw) {
            return try choose(file).pem
        } catch {
            throw .refused("\(path): \(error)")
        }
    }

    // MARK: - Keys and requests

    package static func key(_ path: String) throws(CommandFailure) -> PrivateKey {
        let advice = "decrypt it first: openssl pkey -in \(ShellWord.quoted(path)) -out FILE"
        return try decrypt(try read(path), of: path, passphrase: nil, advice: advice).key
    }

    /// - Parameter passphraseFile: The value of `--passphrase-file`. If nil, prompts when there is a terminal.
    static func key(in source: ImportSource, passphraseFile: String?) throws(CommandFailure) -> PrivateKey {
        let passphrase = try passphraseFile.map { (file) throws(CommandFailure) in try Passphrase.read(file) }
        return try decrypt(source.bytes, of: source.name, passphrase: passphrase, advice: "pass --passphrase-file FILE")
            .key
    }

    /// Reads a certificate and its key from one file. Prompts for the passphrase at most once.
    static func identity(_ path: String) throws(CommandFailure) -> (certificates: CertificateFile, key: PrivateKey) {
        let bytes = try read(path)
        let decrypted = try decrypt(
            bytes, of: path, passphrase: nil,
            advice: "decrypt it first: openssl pkcs12 -in \(ShellWord.quoted(path)) -nodes -out FILE")
        do throws(CertificateFile.Flaw) {
            return (try CertificateFile(bytes, passphrase: decrypted.passphrase), decrypted.key)
        } catch {
            throw .refused("\(path): \(error)")
        }
    }

    /// - Parameter advice: The advice in the error message if there is no terminal to prompt on.
    private static func decrypt(
        _ bytes: [UInt8], of path: String, passphrase: SecretBytes?, advice: String
    ) throws(CommandFailure) -> DecryptedKey {
        do throws(KeyFile.Flaw) {
            do throws(KeyFile.Flaw) {
                return DecryptedKey(key: try KeyFile.key(bytes, passphrase: passphrase), passphrase: passphrase)
            } catch .passphraseWanted where Terminal.isInteractive {
                let typed = Terminal.readSecret(prompt: "Passphrase for \(path): ")
                return DecryptedKey(key: try KeyFile.key(bytes, passphrase: typed), passphrase: typed)
            }
        } catch .passphraseWanted {
            throw .refused(
                "\(path): the key is encrypted, and there is no terminal to prompt for its passphrase; \(advice)")
        } catch {
            throw .refused("\(path): \(error)")
        }
    }

    static func pem(_ key: PrivateKey) -> String {
        key.pkcs8().withSpan { bytes in PEM.encode(label: "PRIVATE KEY", bytes.indices.map { bytes[$0] }) }
    }

    /// Returns the certificate signing request in PEM format.
    static func request(_ path: String) throws(CommandFailure) -> String {
        let bytes = try read(path)
        do throws(RequestFile.Flaw) {
            return try RequestFile.pem(bytes)
        } catch {
            throw .refused("\(path): \(error)")
        }
    }
}

extension FileArgument {
    /// An empty path gives an empty bundle.
    static func certificateBundle(_ path: String) throws(CommandFailure) -> String {
        guard !path.isEmpty else { return "" }
        let bundle: [Certificate] = try certificates(path).certificates
        guard bundle.count <= CertificateFile.sentCountMax else {
            throw .refused(
                "\(path) has \(bundle.count) certificates, but at most \(CertificateFile.sentCountMax) can verify a server; pass only the server's CA, or omit the option to use the system's CAs"
            )
        }
        return bundle.map(\.pem).joined()
    }
}
