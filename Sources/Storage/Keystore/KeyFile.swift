import Crypto
import EventLoop

/// The key of a keystore without passphrase: 32 random bytes in a file of mode 0600.
enum KeyFile {
    /// An existing one is kept: a keystore may have been sealed with it.
    static func createIfMissing(path: String) throws(KeystoreError) {
        guard !PrivateFile.exists(path) else { return }
        do throws(FileError) {
            try PrivateFile.store(SecureRandom.bytes(AESGCM.keyByteCount), at: path, replacing: false)
        } catch {
            throw .from(error, file: path)
        }
    }

    /// Others must not have had access. The group that a volume gives everything to (fsGroup of Kubernetes, at each mount) is no
    /// stranger, and loses its access to this file again.
    static func read(path: String) throws(KeystoreError) -> SecretBytes {
        let mode: UInt32
        let key: SecretBytes
        do throws(FileError) {
            let found = try FileFacts(of: path).mode & 0o777
            if found == 0o660, PrivateFile.isInSharedFolder(path) { try PrivateFile.protect(path) }
            mode = try FileFacts(of: path).mode & 0o777
            key = SecretBytes(try PrivateFile.read(path, bytesMax: AESGCM.keyByteCount))
        } catch {
            throw error.isMissing ? .keyFileMissing(file: path) : .from(error, file: path)
        }
        guard mode & 0o077 == 0 else { throw .keyFileExposed(file: path, mode: mode) }
        guard key.count == AESGCM.keyByteCount else { throw .damaged(file: path, what: "it is not 32 bytes long") }
        return key
    }
}
