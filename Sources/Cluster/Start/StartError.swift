import JOSE
import Notation
import TrustStore
package import Crypto
package import Storage

/// Why a member does not start. Each description is one line that says what to do.
package enum StartError: Error, Sendable {
    case dataDirectoryUnusable(path: String, reason: String)
    case dataDirectoryInUse(path: String, holder: String)
    case notADataDirectory(path: String)
    case mixedDirectory(path: String)
    /// The cluster has refused an earlier run from this directory for good.
    case fenced(path: String, reason: String)
    /// The only voter's log ends at `last`, and it had acknowledged `acknowledged`: nobody can give that back.
    case entriesLost(path: String, last: UInt64, acknowledged: UInt64)
    case fileUnreadable(path: String, reason: String)
    case passphraseRequired
    case keystore(KeystoreError)
    case alreadyMember(cluster: String, path: String)
    /// The directory has the member `name`, and the join token is for a new member.
    case otherMember(name: String, path: String, tokenName: String)
    case joinUnfinished(path: String)
    /// Something other than a join has not finished; `command` finishes it.
    case unfinished(path: String, command: String)
    case noMember(path: String)
    /// The directory is empty, and `--create-cluster` is false.
    case creationForbidden(path: String)
    /// The directory is empty, and the member's options name an address at which a cluster is running.
    case clusterRunning(address: String)
    /// `credence init` does not wait indefinitely for the listed peers.
    case peersNotReady(BootstrapWait)
    case notEmpty(path: String)
    /// For `member recover`.
    case nothingToRecover(path: String, reason: String)
    case backup(BackupError)
    /// The operator said no.
    case declined
    case cannotReplay(String)
    case joinTokenMalformed(reason: String)
    case joinTokenExpired(expiredAt: Int64)
    case joinRefused(address: String, reason: String)
    case joinUnreachable([String])
    case addressesTooMany(Int)
    case addressInvalid(String)
    case nameInvalid(String)
    case storage(StorageError)
    case crypto(CryptoError)
    /// The cluster has gone on to a level that this binary does not know.
    case binaryTooOld(needed: Int64, known: Int64)
    case internalFailure(String)
}

extension StartError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .dataDirectoryUnusable(let path, let reason):
            "the data directory \(path) cannot be used: \(reason)"
        case .dataDirectoryInUse(let path, let holder):
            "the data directory \(path) is in use by \(holder); stop that process, or choose another --data directory"
        case .notADataDirectory(let path):
            "the data directory \(path) is incomplete: it contains member files but no member.json; restore member.json, or choose an empty --data directory"
        case .mixedDirectory(let path):
            "the files in \(path) belong to different members or clusters; restore a set of files from a single member"
        case .fenced(let path, let reason): "the member in \(path) cannot rejoin the cluster: \(reason)"
        case .entriesLost(let path, let last, let acknowledged):
            "the disk has lost the end of the log in \(path): the log ends at entry \(last), but entries up to \(acknowledged) were acknowledged, and no other voter has "
                + "them. Those changes, including any revocations, may be lost. To continue without them, run: credence member recover --data \(ShellWord.quoted(path))"
        case .fileUnreadable(let path, let reason):
            "\(path) cannot be read: \(reason)"
        case .passphraseRequired:
            "the keystore is encrypted and no passphrase was given; use --keystore-passphrase-file, CREDENCE_KEYSTORE_PASSPHRASE, a systemd credential named credence.passphrase or a terminal, or start with --encrypt-keystore false"
        case .keystore(let error): error.description
        case .binaryTooOld(let needed, let known):
            "the cluster is at feature level \(needed), but this binary supports only level \(known); install the version that the other members run"
        case .alreadyMember(let cluster, let path):
            "\(path) already belongs to cluster \(cluster); start without --join, or join with an empty --data directory"
        case .otherMember(let name, let path, let tokenName):
            "\(path) already contains the member \(name), so this machine has not joined as a new member \(PrintableText.of(tokenName)). "
                + "If it is a clone of another machine, or if \(name) was removed, stop the member here, delete that directory, and join again"
        case .joinUnfinished(let path):
            "the member in \(path) has not finished joining; start it again with the same --join TOKEN"
        case .unfinished(let path, let command):
            "`\(command)` was interrupted in \(path); run it again to finish"
        case .noMember(let path): "\(path) does not contain a member's data"
        case .creationForbidden(let path):
            "\(path) does not contain a member's data, and --create-cluster false forbids a new cluster; check that the volume is mounted, join with --join TOKEN, or restore a backup"
        case .clusterRunning(let address):
            "a cluster is already running at \(address), so no new one was created; to join it, pass --join with a token from `credence cluster add NAME`. "
                + "To create a separate cluster on purpose, pass --create-cluster true"
        case .peersNotReady(let wait):
            "cluster-secret-file is set, and this member can neither create nor join a cluster yet: \(wait). "
                + "Start all members, which then form the cluster automatically. To create it on this machine alone, pass --create-cluster true"
        case .notEmpty(let path): "\(path) already contains a member's data; choose an empty --data directory, or delete the data with `credence member wipe`"
        case .nothingToRecover(let path, let reason): "cannot recover the member in \(path): \(reason)"
        case .backup(let error): error.description
        case .cannotReplay(let reason): reason
        case .declined: "nothing was changed"
        case .joinTokenMalformed(let reason):
            "the join token is malformed (\(reason)); copy the complete token that `credence cluster add` printed"
        case .joinTokenExpired(let expiredAt):
            "the join token expired at \(RFC3339.text(expiredAt)); create a new one with `credence cluster add NAME`"
        case .joinRefused(let address, let reason):
            "\(address) rejected the join request: \(reason); if the token is wrong, used or expired, create a new one with `credence cluster add NAME`. "
                + "If this member joined before and its data was wiped, run `credence cluster remove NAME` first"
        case .joinUnreachable(let attempts):
            "cannot join through any member listed in the join token: \(attempts.joined(separator: "; ")). If a member's address is wrong, correct it, and create a new token"
        case .addressInvalid(let address):
            "\"\(address)\" is not a valid address; use HOST:PORT, for example 10.0.0.1:8443 or [::1]:8443"
        case .addressesTooMany(let count): "\(count) addresses are advertised, but a member can have at most \(StateLimits.addressesMax); remove some --advertise options"
        case .nameInvalid(let name):
            "\"\(name)\" is not a valid member name: use 1 to 64 printable ASCII characters that start and end with a letter or digit, without spaces or $ ? & + \" ' ` * /"
        case .storage(let error): error.description
        case .crypto(let error): "the crypto library failed: \(error)"
        case .internalFailure(let reason): reason
        }
    }
}

extension StartError {
    /// One of the errors that starting meets, as this boundary shows it.
    init(_ error: any Error, doing what: String) {
        self =
            switch error {
            case let error as StartError: error
            case let error as StorageError: .storage(error)
            case let error as KeystoreError: .keystore(error)
            case let error as CryptoError: .crypto(error)
            case let error as BackupError: .backup(error)
            default: .internalFailure("\(what): \(error)")
            }
    }
}
