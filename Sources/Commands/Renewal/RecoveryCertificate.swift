import Crypto
import EventLoop

/// KEY.recovery, the proof of a renewal during a CA rotation. A cluster that is restored from a backup from before that
/// rotation cannot verify the client's certificate, but can verify this one.
struct RecoveryCertificate {
    private let keyPath: String

    init(_ files: RenewableFiles) { keyPath = files.keyPath }

    /// Nil if there is no recovery certificate for the current key.
    func remote(_ connection: ConnectionOptions) -> Remote? {
        guard let path: String = try? location().path, PrivateFile.exists(path) else { return nil }
        var options: ConnectionOptions = connection
        options.clientCertificate = path
        options.clientKey = keyPath
        return try? options.remote(provesCertificate: true)
    }

    /// The renewal has succeeded, so a failure is only a warning. Call it with the lock held.
    ///
    /// - Parameter pem: Nil removes the file.
    func save(_ pem: String?) {
        do throws(CommandFailure) {
            let file: FileLocation = try location()
            guard let pem else { return file.remove() }
            try StagedFile.commit([try StagedFile(Array(pem.utf8), for: file, like: try FileLocation(keyPath))])
        } catch {
            Terminal.error("WARNING: \(error.message)")
        }
    }

    private func location() throws(CommandFailure) -> FileLocation { try FileLocation(keyPath).appending(".recovery") }
}
