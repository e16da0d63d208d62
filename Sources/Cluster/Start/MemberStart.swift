import Crypto
import EventLoop
import Intake
import Logging
import Probing
import Raft
import Storage
import Synchronization
import Tokens
import TrustStore

/// One start of a member, step by step. Each step leaves the directory in a phase that the next
/// start understands.
struct MemberStart {
    let options: MemberOptions
    let directory: DataDirectory
    let loop: EventLoop
    let logger: Logger
    static let appliedPerTurn = 512
    /// Of entries that were applied before the start. A member that lacks older ones gets them from the disk.
    static let recalledBytesMax = 1 << 20
    static let probeTimeout: Duration = .seconds(2)
    private var adminToken: String?
    private var adminTokenPath: String?
    private var isFounder = false
    private var isJoiner = false
    /// The key with which a verifier follows a successor. Its previous key has signed it.
    var nextKey: PrivateKey?

    init(options: MemberOptions, directory: DataDirectory, loop: EventLoop, logger: Logger) {
        self.options = options
        self.directory = directory
        self.loop = loop
        self.logger = logger
    }

    /// Founds, joins or reopens, by what the directory holds.
    mutating func run(onHalt: @escaping @Sendable (String) -> Void) async throws(StartError) -> StartedMember {
        if let token = options.ephemeralToken {
            let keystore: Keystore = try await joinAsEphemeral(token)
            return try await reopen(keystore: keystore, onHalt: onHalt)
        }
        guard !PrivateFile.exists(directory.ephemeralPath) else {
            throw .dataDirectoryUnusable(path: directory.path, reason: "it belongs to an ephemeral verifier; pass its join token with --join, or empty the directory")
        }
        if let rejoin = RejoinFile.read(in: directory.path), let keystore = try await joinSuccessor(rejoin) {
            return try await reopen(keystore: keystore, onHalt: onHalt)
        }
        let file = try directory.readMemberFile()
        var made: Keystore?
        switch (file?.phase, options.joinToken) {
        case (nil, let token?), (.joining, let token?):
            made = try await join(file, JoinToken(text: token))
        case (nil, nil), (.founding, nil):
            guard options.mayCreateCluster else { throw .creationForbidden(path: options.dataDirectory) }
            try await checkThatNoClusterIsRunning()
            made = try found()
        case (.founding, let token?):
            try directory.clear()
            made = try await join(nil, JoinToken(text: token))
        case (.joining, nil):
            throw .joinUnfinished(path: options.dataDirectory)
        case (.ready, let text?):
            let token = try JoinToken(text: text)
            if let file { try await checkRepeatedJoin(with: token, of: file) }
        case (.ready, nil): break
        case (.restoring, _), (.recovering, _), (.wiping, _):
            throw .unfinished(path: options.dataDirectory, command: file?.phase.command ?? "")
        }
        return try await reopen(keystore: made, onHalt: onHalt)
    }

    private func checkThatNoClusterIsRunning() async throws(StartError) {
        let probe = AddressProbe(loop: loop, timeout: Self.probeTimeout)
        guard let running = await probe.responders(at: options.existingClusterAddresses).first else { return }
        guard options.mayCreateSecondCluster else { throw .clusterRunning(address: running.address) }
        logger.warning(
            "a cluster is already running, and this member creates a separate one because create-cluster is true", metadata: ["address": "\(running.address)"])
    }

    /// A member that has never started has no state that could tell the token's cluster from its own. `init` reports that the
    /// machine has joined, so it asks that cluster. `serve` must start even if no other member is running.
    private func checkRepeatedJoin(with token: JoinToken, of file: MemberFile) async throws(StartError) {
        let isMember: Bool? = options.requiresOwnJoinToken ? await MembershipQuery.isMember(file.memberID, ofClusterOf: token, on: loop) : nil
        let trustsName: Bool = isMember ?? !options.requiresOwnJoinToken
        guard RepeatedJoin.isForOwnCluster(token, file: file, directory: directory, trustsName: trustsName) else {
            throw .alreadyMember(cluster: file.clusterID ?? "", path: options.dataDirectory)
        }
        guard isMember != false else { throw .otherMember(name: file.name, path: options.dataDirectory, tokenName: token.serverName) }
        try await ignore(token, of: file)
    }

    /// Throws if the token shows that the directory is a copy, because a second running copy of a voter can halt the cluster.
    ///
    /// A token for another member does not prove that: a template may give every member the same one, and a shared token may
    /// have been replaced. In those cases, the member stops only if its original responds.
    private func ignore(_ token: JoinToken, of file: MemberFile) async throws(StartError) {
        if RepeatedJoin.isForThisMember(token, file: file, directory: directory) {
            return logger.notice("ignoring the join token, because this member has already joined its cluster")
        }
        let problem = StartError.otherMember(name: file.name, path: options.dataDirectory, tokenName: token.serverName)
        if options.requiresOwnJoinToken, !RepeatedJoin.hasJoinedWithSharedToken(file, directory: directory) { throw problem }
        let addresses = RepeatedJoin.addressesOfOriginal(token, file: file, directory: directory)
        if await AddressProbe(loop: loop, timeout: Self.probeTimeout).finds(file.memberID.description, at: addresses) { throw problem }
        logger.warning("ignoring the join token: \(problem)")
    }

    /// Nothing outside this directory knows of the cluster before `ready` is on disk, so whatever an
    /// earlier, unfinished founding left is thrown away.
    mutating func found() throws(StartError) -> Keystore {
        try directory.clear()
        let lock = try newKeystoreLock()
        let now = WallClock.nowSeconds()
        var file = MemberFile(
            phase: .founding, clusterID: nil, memberID: Self.newMemberID(), name: options.name, certificate: nil,
            caCertificate: nil, peers: [])
        try directory.write(file)
        let keystore: Keystore
        do {
            let founding = try Founding(id: file.memberID, name: file.name, advertise: options.advertise, serviceAddresses: options.serviceAddresses,
                peers: options.peers, now: now)
            let stamp = WallClock.nowMilliseconds()
            var entries = founding.firstEntries(holdsFeatureLevel: options.holdsFeatureLevel, stampedAtMilliseconds: stamp)
            if options.issuesAdminToken {
                let (token, record) = try founding.mintAdminToken(behind: entries, now: now, stampedAtMilliseconds: stamp)
                try hand(over: token.token)
                IssuanceLog(logger: logger).note(token, by: .system)
                entries.append(record)
            }
            try createDatabases(
                StoreIdentity(clusterID: founding.identity.clusterID, memberID: file.memberID), entries: entries,
                hardState: HardState(term: Term(1)))
            keystore = try Keystore.create(
                path: directory.keystorePath, memberID: file.memberID, memberKey: founding.identity.key.pkcs8(),
                membership: Keystore.Membership(clusterID: founding.identity.clusterID, dataKey: founding.dataKey),
                lock: lock)
            file.clusterID = founding.identity.clusterID
            file.certificate = founding.identity.certificate.der
            file.caCertificate = founding.authority.der
        } catch {
            throw StartError(error, doing: "cannot bootstrap the cluster")
        }
        file.phase = .ready
        try directory.write(file)
        logger.notice("bootstrapped a new cluster", metadata: ["cluster": "\(file.clusterID ?? "")", "member": "\(file.name)"])
        isFounder = true
        return keystore
    }

    private func createDatabases(
        _ identity: StoreIdentity, entries: [Entry], hardState: HardState
    ) throws(StorageError) {
        try StateStore.create(path: directory.statePath, clusterID: identity.clusterID).close()
        try LogStore.create(path: directory.logPath, identity: identity, entries: entries, hardState: hardState).close()
    }

    /// To the file if one was asked for, before the cluster exists: a file without a cluster is
    /// replaced by the next try, a cluster without its first token would need the local socket.
    private mutating func hand(over token: String) throws(StartError) {
        guard options.saveToken != nil || !options.returnsAdminToken else {
            adminToken = token
            return
        }
        let path: String = options.saveToken ?? "\(options.dataDirectory)/\(MemberOptions.adminTokenFileName)"
        adminTokenPath = path
        do {
            try PrivateFile.write(Array((token + "\n").utf8), to: path)
        } catch {
            throw .dataDirectoryUnusable(path: path, reason: "the admin token cannot be saved in it: \(error)")
        }
    }

    /// Safe to repeat: id and key are on disk before the secret is shown to anybody.
    mutating func join(_ earlier: MemberFile?, _ token: JoinToken) async throws(StartError) -> Keystore {
        var file = earlier ?? MemberFile(
            phase: .joining, clusterID: nil, memberID: Self.newMemberID(), name: token.serverName, certificate: nil,
            caCertificate: nil, peers: [])
        // A repeat may bring a newer token, made for another name.
        file.name = token.serverName
        try directory.write(file)
        let settled: Keystore
        do {
            let keystore = try joinersKeystore(file.memberID)
            guard keystore.memberID == file.memberID else { throw StartError.mixedDirectory(path: directory.path) }
            let key = try PrivateKey(pkcs8: keystore.memberKey)
            let answer = try await Joining(
                token: token, memberID: file.memberID, key: key, advertise: options.advertise, peers: options.peers, loop: loop, logger: logger,
                remembered: VerifierFile.read(in: directory.path).addresses
            ).run()
            settled = try settle(answer, into: keystore)
            file.clusterID = answer.clusterID
            file.certificate = answer.certificate
            file.caCertificate = answer.caCertificate
            file.peers = answer.peers
            file.isVerifier = answer.dataKey == nil
        } catch {
            // The cluster judges by its own time; only for want of a better reason does this machine's clock count.
            if earlier == nil, token.expiresAt <= WallClock.nowSeconds() { throw .joinTokenExpired(expiredAt: token.expiresAt) }
            throw StartError(error, doing: "cannot complete the join")
        }
        file.phase = .ready
        try directory.write(file)
        logger.notice("joined the cluster", metadata: ["cluster": "\(file.clusterID ?? "")", "member": "\(file.name)"])
        isJoiner = true
        return settled
    }

    /// The one an earlier try made, because the cluster may know its key already.
    private func joinersKeystore(_ member: MemberID) throws -> Keystore {
        if Keystore.exists(path: directory.keystorePath) {
            return try Keystore.open(path: directory.keystorePath, lock: keystoreLock())
        }
        return try Keystore.create(
            path: directory.keystorePath, memberID: member, memberKey: (nextKey ?? PrivateKey.generate(.p256)).pkcs8(),
            membership: nil, lock: newKeystoreLock())
    }

    /// Databases first, then the keystore's membership; `ready` is written by the caller. A kill in
    /// between repeats the join, which the cluster answers the same way.
    private func settle(_ answer: JoinResponse, into keystore: Keystore) throws -> Keystore {
        try directory.clearDatabases()
        try createDatabases(
            StoreIdentity(clusterID: answer.clusterID, memberID: keystore.memberID), entries: [], hardState: HardState())
        if let known = keystore.membership {
            guard known.clusterID == answer.clusterID else { throw StartError.alreadyMember(cluster: known.clusterID, path: directory.path) }
            return keystore
        }
        guard let dataKey = answer.dataKey else { return keystore }
        return try Keystore.completeJoin(
            path: directory.keystorePath, lock: keystoreLock(),
            membership: Keystore.Membership(clusterID: answer.clusterID, dataKey: dataKey))
    }

    /// Opens what is on disk and starts the member.
    ///
    /// - Parameter made: the keystore that this start has just written. Opening it again would take another derivation.
    func reopen(keystore made: Keystore?, onHalt: @escaping @Sendable (String) -> Void) async throws(StartError) -> StartedMember {
        guard let file = try directory.readMemberFile(), let clusterID = file.clusterID,
            let certificateBytes = file.certificate
        else { throw .notADataDirectory(path: directory.path) }
        let identity: MemberIdentity
        do {
            let keystore = try made ?? Keystore.open(path: directory.keystorePath, lock: keystoreLock())
            guard keystore.membership?.clusterID == (file.isVerifier ? nil : clusterID),
                keystore.memberID == file.memberID
            else { throw StartError.mixedDirectory(path: directory.path) }
            identity = MemberIdentity(
                id: file.memberID, name: file.name, clusterID: clusterID,
                certificate: try Certificate(der: certificateBytes),
                key: try PrivateKey(pkcs8: keystore.memberKey), dataKey: keystore.membership?.dataKey, backupKey: keystore.backupKey)
        } catch {
            throw StartError(error, doing: "cannot load this member's identity")
        }
        let (driver, storage) = try await makeDriver(identity, peers: file.peers, onHalt: onHalt)
        let hasNeverReplicated = driver.shared.view.index == .zero && !file.peers.isEmpty
        if hasNeverReplicated, !file.isVerifier, let listen = options.reachabilityListener {
            await ReachabilityCheck(identity: identity, peers: file.peers, advertise: options.advertise, listen: listen, loop: loop, logger: logger).run()
        }
        let member = try await Member(driver: driver, storage: storage, directory: directory)
        if let successor = directory.successor { await member.supersede(by: successor) }
        return StartedMember(member: member, adminToken: adminToken, adminTokenPath: adminTokenPath, isFounder: isFounder, isJoiner: isJoiner)
    }

    private func makeDriver(
        _ identity: MemberIdentity, peers: [Peer], onHalt: @escaping @Sendable (String) -> Void
    ) async throws(StartError) -> (driver: MemberDriver, storage: StorageThread) {
        let reserve = DiskReserve(path: directory.reservePath, bytesMax: options.reserveBytesMax)
        _ = reserve.releaseIfShort(newFiles: directory.newFilesOfStart)
        let lineage = try nextLineage(reserve)
        let isReserveReleased = reserve.isReleased
        if isReserveReleased { logger.error("no space left on the disk; starting with the reserved space", metadata: ["path": "\(directory.path)"]) }
        let isSpaceShort = isReserveReleased || reserve.isShort
        let storage: StorageThread
        do {
            storage = try StorageThread(
                clusterLoop: loop, statePath: directory.statePath,
                settings: StorageSettings(
                    entriesPerSync: max(1, options.logKeptEntries / 4), reservePath: directory.reservePath,
                    reserveBytesMax: options.reserveBytesMax, isReserveReleased: isReserveReleased,
                    archivePath: directory.archivePath, auditRetention: options.auditRetention, logKeptBytes: options.logKeptBytes))
        } catch {
            throw .internalFailure("cannot start the storage thread: \(error)")
        }
        var settings = RaftSettings()
        settings.electionTicks = options.timing.electionTicks
        settings.heartbeatTicks = options.timing.heartbeatTicks
        // One turn of the cluster loop applies at most so many: some tens of milliseconds.
        settings.maxUnapplied = Self.appliedPerTurn
        settings.maxReplayBytes = Self.recalledBytesMax
        settings.mayLoseAcknowledgedEntries = identity.isVerifier
        settings.trailingEntries = options.logKeptEntries
        settings.compactionStepEntries = max(1, options.logKeptEntries / 4)
        let found: (RestoredState, TrustState, AppliedPoint)
        let logger = logger
        do throws(StorageError) {
            let (logPath, statePath, archivePath) = (directory.logPath, directory.statePath, directory.archivePath)
            let (window, windowBytes) = (settings.windowEntries, settings.windowBytes)
            let (reservePath, reserveBytesMax) = (directory.reservePath, options.reserveBytesMax)
            found = try await storage.open(snapshotDirectory: directory.snapshotPath, clusterID: identity.clusterID) {
                () throws(StorageError) in
                let reserve = DiskReserve(path: reservePath, bytesMax: reserveBytesMax)
                let (stores, state) = try reserve.spend(while: \StorageError.lacksSpace) { () throws(StorageError) in
                    try MemberStores.open(
                        logPath: logPath, statePath: statePath, archivePath: archivePath,
                        identity: StoreIdentity(clusterID: identity.clusterID, memberID: identity.id), isSpaceShort: isSpaceShort)
                }
                if let damage = stores.log.damage { logger.warning("\(damage)") }
                let applied = stores.state.applied
                let restored = try stores.log.recover(
                    applied: applied.position.index, window: window, windowBytes: min(windowBytes, Self.recalledBytesMax))
                return (stores, (restored, state, applied))
            }
        } catch {
            await storage.close()
            throw .storage(error)
        }
        let (restored, state, applied) = found
        guard state.featureLevel <= TrustState.featureLevel else {
            await storage.close()
            throw .binaryTooOld(needed: state.featureLevel, known: TrustState.featureLevel)
        }
        // A state that is older than what this member joined with leads to its key only later.
        _ = try? identity.followDataKey(of: state)
        let keys = identity.ring(of: state)
        let core: RaftCore
        do throws(RestoreError) {
            core = try RaftCore(id: identity.id, settings: settings, restored: restored, seed: RequestID.random().high)
        } catch {
            throw .internalFailure("\(directory.logPath) cannot be used: \(error); remove this member (`credence cluster remove`), empty the directory, and join again")
        }
        // It would get what it lacks from the other voters. The only one would wait for ever.
        if let lost = core.lost, core.configuration.voters == [identity.id] {
            await storage.close()
            throw .entriesLost(path: directory.path, last: core.lastIndex.rawValue, acknowledged: lost.position.index.rawValue)
        }
        let view = MemberView(tokens: TokenView(state: state, keys: keys), index: restored.applied, proven: FreshnessPoint(), member: identity.id)
        let shared = SharedMemberState(
            loop: loop, identity: identity, logger: logger, bootstrapPeers: peers, options: options, view: view,
            hasTestCopyFile: PrivateFile.exists(directory.testCopyPath))
        if let saved = VerifierFile.read(in: directory.path).membership, saved.id == identity.id {
            shared.harmlessEdits.withLock { $0 = HarmlessEdits(saved.harmlessEdits) }
        }
        shared.listeners.halted.set(onHalt)
        let memberCore = MemberCore(
            setup(of: identity, peers: peers), raft: core, state: state, applied: AppliedPosition(applied), lineage: lineage.record,
            digests: StoredDigests(), seed: RequestID.random().low, at: .now())
        let driver = MemberDriver(memberCore, applier: StateApplier(shared, keys: keys), shared: shared, storage: storage, lineagePath: lineage.path,
            addresses: SavedAddresses(restoring: directory.addressesPath))
        return (driver, storage)
    }

    private func setup(of identity: MemberIdentity, peers: [Peer]) -> MemberSetup {
        let own = Peer(id: identity.id, name: identity.name, addresses: options.advertise, publicKey: identity.key.publicKey.spki)
        var setup = MemberSetup(own: own, clusterID: identity.clusterID, version: CredenceVersion.text)
        setup.isVerifier = identity.isVerifier
        setup.announcesAddresses = options.announcesAddresses
        setup.bootstrapPeers = peers
        setup.holdsFeatureLevel = options.holdsFeatureLevel
        setup.tick = options.timing.tick
        setup.scrubPeriod = options.scrubPeriod
        return setup
    }

    /// On disk before anybody hears of this run. A quota may be used up where the file system has space.
    private func nextLineage(_ reserve: DiskReserve) throws(StartError) -> LineageFile {
        var file = try LineageFile(path: directory.lineagePath)
        if let reason = file.record.fenceReason { throw .fenced(path: directory.path, reason: reason) }
        file.record.counter += 1
        do throws(FileError) {
            try reserve.spend(while: \FileError.isDiskFull, on: file.write)
        } catch {
            throw .dataDirectoryUnusable(path: file.path, reason: "\(error)")
        }
        return file
    }

    private func newKeystoreLock() throws(StartError) -> KeystoreLock {
        guard options.encryptsKeystore else { return .keyFile(path: directory.keyFilePath) }
        guard let passphrase = options.passphrase else { throw .passphraseRequired }
        return .passphrase(passphrase)
    }

    /// For a keystore that exists: what it was made with decides, not today's options.
    func keystoreLock() throws -> KeystoreLock {
        guard try Keystore.isEncrypted(path: directory.keystorePath) else {
            return .keyFile(path: directory.keyFilePath)
        }
        guard let passphrase = options.passphrase else { throw StartError.passphraseRequired }
        return .passphrase(passphrase)
    }

    static func newMemberID() -> MemberID {
        let id = RequestID.random()
        return MemberID(high: id.high, low: id.low)
    }
}
