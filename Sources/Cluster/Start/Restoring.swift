package import Crypto
import EventLoop
import HashTreeCollections
import Raft
import Storage
import Tokens
import TrustStore

/// Makes a new cluster of one member in an empty directory from a backup.
package struct Restoring: Sendable {
    /// Of the backup file.
    package var path: String
    package var dataDirectory: String
    /// The new member's.
    package var name: String
    package var advertise: [String]
    package var encryptsKeystore: Bool
    /// Of the new keystore.
    package var passphrase: SecretBytes?
    /// Opens the data key inside the backup.
    package var backupPassphrase: SecretBytes?
    /// True if the new member must never stop the members of the original cluster.
    package var isTestCopy: Bool = false
    /// Unix seconds; tokens issued then or earlier are revoked.
    package var revokeBefore: Int64?
    /// True if `revokeBefore` does not apply to API keys.
    package var keepsAPIKeys: Bool = false
    /// These entries are replayed, up to `until`.
    package var laterEntries: LaterEntries?
    package var exportMACs: [ExportMAC] = []
    package var until: ReplayLimit?
    /// The server certificate is replaced if it lacks one of these, unless it is the operator's own.
    package var serverAddresses: [String] = []
    package var review = RevocationReview.Request()

    package init(
        path: String, dataDirectory: String, name: String, advertise: [String], encryptsKeystore: Bool, passphrase: SecretBytes?,
        backupPassphrase: SecretBytes?, revokeBefore: Int64?
    ) {
        self.path = path
        self.dataDirectory = dataDirectory
        self.name = name
        self.advertise = advertise
        self.encryptsKeystore = encryptsKeystore
        self.passphrase = passphrase
        self.backupPassphrase = backupPassphrase
        self.revokeBefore = revokeBefore
    }

    /// Blocks. Until everything has been checked that can be without a copy of the state, nothing is written; from then on a
    /// crash leaves a directory that serves nothing until this is run again, which begins anew.
    ///
    /// - Parameter confirm: asked once, while the directory is held.
    @discardableResult
    package func run(confirm: (RebuildPlan) -> Bool = { _ in true }) throws(StartError) -> RebuildPlan {
        guard MemberName.isValid(name) else { throw .nameInvalid(name) }
        guard !advertise.isEmpty else { throw .addressInvalid("") }
        for address in advertise where !MemberAddress.isValid(address) { throw .addressInvalid(address) }
        let keystoreLock = try newKeystoreLock
        do {
            let manifest = try BackupFile.check(path)
            let dataKey = try manifest.dataKey(passphrase: backupPassphrase, file: path)
            let directory = try DataDirectory(opening: dataDirectory)
            defer { directory.release() }
            try Self.checkIsUnused(directory)
            do {
                return try build(in: directory, manifest, dataKey, keystoreLock(directory), confirm)
            } catch {
                try? directory.clear()
                throw error
            }
        } catch {
            throw StartError(error, doing: "cannot restore the backup")
        }
    }

    private var newKeystoreLock: (DataDirectory) -> KeystoreLock {
        get throws(StartError) {
            guard encryptsKeystore else { return { .keyFile(path: $0.keyFilePath) } }
            guard let passphrase else { throw .passphraseRequired }
            return { _ in .passphrase(passphrase) }
        }
    }

    private static func checkIsUnused(_ directory: DataDirectory) throws(StartError) {
        switch try directory.readMemberFile()?.phase {
        case nil, .restoring: return
        case .founding, .joining, .ready, .recovering, .wiping: throw .notEmpty(path: directory.path)
        }
    }

    private func build(
        in directory: DataDirectory, _ manifest: BackupManifest, _ dataKey: SecretBytes, _ lock: KeystoreLock, _ confirm: (RebuildPlan) -> Bool
    ) throws -> RebuildPlan {
        try directory.clear()
        let id = MemberStart.newMemberID()
        var file = MemberFile(
            phase: .restoring, clusterID: manifest.clusterID, memberID: id, name: name, certificate: nil, caCertificate: nil, peers: [])
        try directory.write(file)
        // The file may have been replaced since its MAC was checked.
        guard try BackupFile.extractState(path, to: directory.statePath) == manifest else { throw BackupError.modified(file: path) }
        let (store, state) = try BackupFile.openState(directory.statePath, manifest, file: path)
        guard let cluster = state.cluster, cluster.id == manifest.clusterID else {
            throw BackupError.damaged(file: path, what: "it does not contain a cluster's state")
        }
        var replay = Replay(state, at: store.applied)
        let history = try ReplayedHistory(laterEntries?.entries ?? [], after: replay, until: until)
        let backupCustody = try Self.custody(of: state, cluster, dataKey, file: path)
        let authenticated: UInt64
        do throws(BackupFault) {
            authenticated = try laterEntries?.lastAuthenticatedIndex(among: exportMACs, dataKey: dataKey) ?? 0
        } catch {
            throw StartError.cannotReplay(error.description)
        }
        let secrets = try RestoredSecrets(history, cluster: history.kept.state.cluster ?? cluster, backupCustody: backupCustody, isTestCopy: isTestCopy)
        let key = try PrivateKey.generate(.p256)
        let certificate = try Founding.makeMemberCertificate(
            key.publicKey, clusterID: cluster.id, member: id, authority: secrets.authority, secrets.authorityKey, now: WallClock.nowSeconds())
        var (rebuilding, plan) = try rebuild(
            around: NewMember(id: id, name: name, addresses: advertise, publicKey: key.publicKey.spki, certificate: certificate.der), history, secrets,
            scratch: directory.statePath + ".next")
        plan.grants.removeAll { $0.index <= authenticated }
        plan.unauthenticatedCount = history.keptEntries.count { $0.index.rawValue > authenticated }
        guard confirm(plan) else { throw StartError.declined }

        let entries = history.keptEntries + rebuilding.entries
        let log = try LogStore.create(
            path: directory.logPath, identity: StoreIdentity(clusterID: cluster.id, memberID: id), after: store.applied, entries: entries,
            hardState: rebuilding.hardState)
        try replay.apply(entries, to: store)
        try log.close()
        try store.close()
        _ = try Keystore.create(
            path: directory.keystorePath, memberID: id, memberKey: key.pkcs8(),
            membership: Keystore.Membership(clusterID: cluster.id, dataKey: secrets.custody.shared), lock: lock)
        file.certificate = certificate.der
        file.caCertificate = secrets.authority.der
        file.phase = .ready
        try directory.write(file)
        return plan
    }

    private func rebuild(around member: NewMember, _ history: ReplayedHistory, _ secrets: RestoredSecrets, scratch: String) throws -> (Rebuilding, RebuildPlan) {
        var rebuilding = try Rebuilding(
            after: history.kept, hardState: HardState(), RebuildCluster(origin: .backup, member: member, revokeBefore: keepsAPIKeys ? nil : revokeBefore))
        let replaced = try secrets.install(in: &rebuilding)
        let addedHosts = try secrets.cover(serverAddresses, in: &rebuilding)
        if let revokeBefore, keepsAPIKeys { try rebuilding.revokeJWTs(issuedUntil: revokeBefore) }
        let review = try RevocationReview(review, after: history, hasLimit: until != nil, in: &rebuilding, custody: secrets.custody, scratch: scratch)

        let previous = history.kept.state.members.values.sorted { $0.id < $1.id }
        if isTestCopy { try rebuilding.markAsTestCopy() }
        if let reviewed = laterEntries.map({ LogIndex($0.lastIndex) }), reviewed > history.kept.applied.index {
            try rebuilding.settle(SettlePreviousMembers(previous.filter(\.isVerifier).map(\.id), discardThrough: reviewed))
        }
        var plan = RebuildPlan(history, rebuilding)
        plan.replacedSecrets = replaced
        plan.review = review
        plan.addedServerHosts = addedHosts
        return (rebuilding, plan)
    }

    /// The data key may open and still not be the one under which this state was sealed.
    private static func custody(
        of state: TrustState, _ cluster: ClusterRecord, _ dataKey: SecretBytes, file: String
    ) throws -> KeyCustody {
        let custody = KeyCustody(dataKey: dataKey, clusterID: cluster.id)
        do {
            _ = try custody.follow(state, as: MemberID(high: 0, low: 0), nil)
            _ = try PrivateKey(pkcs8: custody.open(cluster.sealedCAKey, for: .authorityKey))
            return custody
        } catch {
            throw BackupError.damaged(file: file, what: "its encryption key does not decrypt the cluster's keys")
        }
    }
}
