import Crypto
import EventLoop

/// Supports issuing a key and a certificate in one step. The key is generated locally and never leaves this machine.
struct CertificateIssue {
    let keyPath: String
    let certificatePath: String
    private let key: PrivateKey

    /// Creates `BASE.key`, readable only by the current user.
    init(base: String) throws(CommandFailure) {
        keyPath = base + ".key"
        certificatePath = base + ".crt"
        guard !PrivateFile.exists(certificatePath) else {
            throw .refused("\(certificatePath) already exists; choose a different --out")
        }
        key = try ClientKey.generate()
        try Self.save(FileArgument.pem(key), to: keyPath)
    }

    private static func save(_ pem: String, to path: String) throws(CommandFailure) {
        let file: FileDescriptor
        do throws(FileError) {
            file = try FileDescriptor.createNew(path)
        } catch {
            guard error.isCausedByPath else { throw .cannot("create \(path)", because: error) }
            throw .refused("\(path) already exists or is not writable; choose a different --out")
        }
        do throws(FileError) {
            try file.writeNext(Array(pem.utf8), path: path)
            try file.finish(path: path)
        } catch {
            try? PrivateFile.discard(path)
            throw .cannotWrite(path, because: error)
        }
    }

    func request(for name: String) throws(CommandFailure) -> String {
        try ClientKey.signingRequest(for: key, commonName: name)
    }
}
