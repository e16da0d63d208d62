/// Why a backup cannot be used. Nothing was changed.
package enum BackupError: Error, Equatable, Sendable {
    case unreadable(file: String, what: String)
    /// Not a backup at all.
    case unknown(file: String)
    case unsupportedVersion(file: String, found: String)
    case truncated(file: String, byteCount: UInt64, expected: UInt64)
    case damaged(file: String, what: String)
    case modified(file: String)
    case wrongPassphrase(file: String)
    case passphraseRequired(file: String)
    case diskFull(file: String)
    case storage(StorageError)
}

extension BackupError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreadable(let file, let what): "\(file) cannot be read: \(what)"
        case .unknown(let file): "\(file) is not a backup created by `credence snapshot save`"
        case .unsupportedVersion(let file, let found):
            "\(file) has backup format \(found), but this binary supports only formats up to \(BackupManifest.version); use the newer binary that wrote it"
        case .truncated(let file, let byteCount, let expected):
            "\(file) is truncated or damaged: it has \(byteCount) bytes, but its header says \(expected); use another backup"
        case .damaged(let file, let what): "\(file) is damaged: \(what); use another backup"
        case .modified(let file):
            "\(file) was changed after the member wrote it; use another backup, and find out who can write to this one"
        case .wrongPassphrase(let file):
            "wrong passphrase for the backup \(file): use the keystore passphrase that the member had when it created the backup, "
                + "or the passphrase given to `credence snapshot save`; nothing was changed"
        case .passphraseRequired(let file):
            "the backup \(file) is protected by a passphrase; provide it with --snapshot-passphrase-file"
        case .diskFull(let file): "no space left for \(file); free disk space and try again"
        case .storage(let error): error.description
        }
    }
}
