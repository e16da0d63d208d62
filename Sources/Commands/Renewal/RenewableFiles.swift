import Crypto
import EventLoop
import Intake

/// A client certificate and its key on disk. Both may be in one file.
struct RenewableFiles {
    let certificatePath: String
    let keyPath: String

    var nextKeyPath: String { keyPath + ".next" }

    /// A renewal writes unencrypted PEM, so it must not replace files of any other format.
    init(certificatePath: String, keyPath: String) throws(CommandFailure) {
        self.certificatePath = certificatePath
        self.keyPath = keyPath
        for path in [certificatePath, keyPath] {
            guard path != "-" else { throw .usage("--cert and --key must be files, because a renewal replaces them") }
            let text = String(decoding: try FileArgument.read(path), as: UTF8.self)
            guard text.contains("-----BEGIN "), !text.contains("BEGIN ENCRYPTED"), !text.contains("4,ENCRYPTED") else {
                throw .usage("\(path) must be an unencrypted PEM file, because a renewal replaces it with one")
            }
        }
    }

    func certificate() throws(CommandFailure) -> Certificate {
        let file = try FileArgument.certificates(certificatePath)
        do throws(CertificateFile.Flaw) { return try file.client() } catch {
            throw .refused("\(certificatePath): \(error)")
        }
    }

    /// The key of a renewal that an earlier run did not finish.
    func nextKey() throws(CommandFailure) -> PrivateKey? {
        PrivateFile.exists(nextKeyPath) ? try FileArgument.key(nextKeyPath) : nil
    }

    /// The key is on disk when this returns.
    func createNextKey() throws(CommandFailure) -> PrivateKey {
        let key: PrivateKey
        do throws(CryptoError) { key = try PrivateKey.generate(.p256) } catch {
            throw .refused("cannot generate a key: \(error)")
        }
        try StagedFile.commit([try StagedFile(FileArgument.pem(key), for: nextKeyPath, like: keyPath)])
        return key
    }

    /// The certificate is replaced first. After a crash in between, it matches KEY.next, and no request is needed.
    func install(_ certificate: Certificate, _ key: PrivateKey) throws(CommandFailure) {
        guard certificatePath != keyPath else {
            return try StagedFile.commit([
                try StagedFile(certificate.pem + FileArgument.pem(key), for: keyPath, like: keyPath)
            ])
        }
        try StagedFile.commit([
            try StagedFile(certificate.pem, for: certificatePath, like: certificatePath),
            try StagedFile(FileArgument.pem(key), for: keyPath, like: keyPath),
        ])
    }
}
