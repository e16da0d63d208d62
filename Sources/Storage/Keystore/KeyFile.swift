import Crypto

/// The key of a keystore without passphrase: 32 random bytes in a file of mode 0600.
enum KeyFile {
    /// An existing one is kept: a keystore may have been sealed with it.
    static func createIfMissing(path: String) throws(KeystoreError) {
        guard !PrivateFile.exists(path: path) else { return }
        do throws(PrivateFile.Failure) {
            try PrivateFile.create(path: path, bytes: SecureRandom.bytes(AESGCM.keyByteCount))
        } catch {
            throw .from(error, file: path)
        }
    }

    /// Others must not have had access. The group that a volume gives everything to (fsGroup of Kubernetes, at each mount) is no
    /// stranger, and loses its access to this file again.
    static func read(path: String) throws(KeystoreError) -> SecretBytes {
        let mode: UInt32
        let key: SecretBytes
        do throws(PrivateFile.Failure) {
            let found = try PrivateFile.mode(path: path)
            if found == 0o660, PrivateFile.isInSharedFolder(path: path) { try PrivateFile.setMode(path: path) }
            mode = try PrivateFile.mode(path: path)
            key = SecretBytes(try PrivateFile.read(path: path, bytesMax: AESGCM.keyByteCount))
        } catch {
            throw error.isMissing ? .keyFileMissing(file: path) : .from(error, file: path)
        }
        guard mode & 0o077 == 0 else { throw .keyFileExposed(file: path, mode: mode) }
        guard key.count == AESGCM.keyByteCount else { throw .damaged(file: path, what: "it is not 32 bytes long") }
        return key
    }
}
