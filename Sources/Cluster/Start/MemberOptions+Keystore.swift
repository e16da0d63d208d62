import Storage

extension MemberOptions {
    /// Reads the keystore, because `encryptsKeystore` applies only when it is created.
    package var hasUnencryptedKeystore: Bool {
        (try? Keystore.isEncrypted(path: DataDirectory.keystorePath(in: dataDirectory))) == false
    }
}
