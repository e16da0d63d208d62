import Crypto
import EventLoop
import Intake

/// A client certificate and its key on disk. Both may be in one file.
struct RenewableFiles {
    let certificatePath: String
    let keyPath: String
    private let certificateFile: FileLocation
    private let keyFile: FileLocation
    private let nextKeyFile: FileLocation

    /// More than any certificate or key that a renewal writes.
    private static let blockBytesMax: Int = 8 << 10

    /// The path of KEY.next, which holds the new key from before the request until the renewal is complete.
    var nextKeyPath: String { nextKeyFile.path }

    init(certificatePath: String, keyPath: String) throws(CommandFailure) {
        self.certificatePath = certificatePath
        self.keyPath = keyPath
        certificateFile = try Self.pemFile(certificatePath)
        keyFile = try Self.pemFile(keyPath)
        // Version 0.3.0 kept KEY.next beside a symbolic link, and not beside its target.
        let besideLink: String = keyPath + ".next"
        if PrivateFile.exists(besideLink) {
            nextKeyFile = try FileLocation(besideLink)
        } else {
            nextKeyFile = keyFile.appending(".next")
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
        guard PrivateFile.exists(nextKeyPath) else { return nil }
        return try Self.key(in: try nextKeyFile.read(), of: nextKeyFile)
    }

    /// Does everything that saving a renewal does, except replacing the files. Call it with the lock held, before the
    /// cluster supersedes the certificate.
    func checkReplaceable() throws(CommandFailure) {
        // The filler reserves disk space for KEY.next too.
        let filler = String(repeating: "A", count: Self.blockBytesMax)
        _ = try stage(certificate: filler, key: filler, replacing: try certificate())
    }

    /// The key is on disk when this returns.
    func createNextKey() throws(CommandFailure) -> PrivateKey {
        let key = try ClientKey.generate()
        try StagedFile.commit([try StagedFile(Array(FileArgument.pem(key).utf8), for: nextKeyFile, like: keyFile)])
        return key
    }

    /// The certificate is replaced first. After a crash in between, it matches KEY.next, and no request is needed.
    func install(_ certificate: Certificate, _ key: PrivateKey) throws(CommandFailure) {
        try StagedFile.commit(
            try stage(certificate: certificate.pem, key: FileArgument.pem(key), replacing: try self.certificate()))
    }

    /// Replaces the certificate and its key wherever they occur in either file. A file that would not change is left out.
    private func stage(certificate: String, key: String, replacing current: Certificate) throws(CommandFailure)
        -> [StagedFile]
    {
        let currentKey: [UInt8] = try Self.key(in: try keyFile.read(), of: keyFile).publicKey.spki
        // After a crash between the two files, the key file still has the previous key, and maybe its certificate.
        let isInterrupted: Bool = currentKey != current.subjectPublicKeyInfo
        var staged: [StagedFile] = []
        let files = certificateFile == keyFile ? [keyFile] : [certificateFile, keyFile]
        for file in files {
            let old: [UInt8] = try file.read()
            var hasCertificate: Bool = false
            let new: [UInt8] = PEMDocument.replacingBlocks(in: old) { block in
                if let found = try? KeyFile.key(block) { return found.publicKey.spki == currentKey ? key : nil }
                guard let found = PEMDocument.certificate(in: block) else { return nil }
                let isPrevious = isInterrupted && found.subjectPublicKeyInfo == currentKey
                guard found == current || isPrevious else { return nil }
                hasCertificate = true
                return certificate
            }
            guard hasCertificate || file != certificateFile else {
                throw .refused(
                    "\(certificatePath) must have the certificate in a PEM block of its own, because a renewal replaces that block"
                )
            }
            if new != old { staged.append(try StagedFile(new, for: file, like: file)) }
        }
        return staged
    }

    /// A renewal writes unencrypted PEM, so it must not replace files of any other format.
    private static func pemFile(_ path: String) throws(CommandFailure) -> FileLocation {
        guard path != "-" else { throw .usage("--cert and --key must be files, because a renewal replaces them") }
        let text = String(decoding: try FileArgument.read(path), as: UTF8.self)
        guard text.contains("-----BEGIN "), !text.contains("BEGIN ENCRYPTED"), !text.contains("4,ENCRYPTED") else {
            throw .usage("\(path) must be an unencrypted PEM file, because a renewal replaces it with one")
        }
        return try FileLocation(path)
    }

    private static func key(in bytes: [UInt8], of file: FileLocation) throws(CommandFailure) -> PrivateKey {
        do throws(KeyFile.Flaw) { return try KeyFile.key(bytes) } catch { throw .refused("\(file.path): \(error)") }
    }
}
