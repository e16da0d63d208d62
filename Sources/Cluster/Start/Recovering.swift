import EventLoop
import HashTreeCollections
import Raft
import Storage
import TrustStore

/// Makes a cluster of one member from what a stopped member holds that has lost its majority for good.
package struct Recovering {
    /// What is about to happen, for whoever has to say yes.
    package struct Plan: Sendable {
        package struct Other: Sendable, Equatable {
            package let name: String
            package let addresses: [String]
        }

        package let name: String
        package let clusterID: String
        /// Through here the entries are known to be committed.
        package let appliedIndex: UInt64
        /// Entries behind that are taken too, though nobody knows whether a majority had them.
        package let lastIndex: UInt64
        package let others: [Other]
        /// Its own removal is among those entries.
        package let isRemoved: Bool
        /// A replica: it may have been further behind than any voter.
        package let isReplica: Bool
        /// Its disk has lost entries that it had acknowledged.
        package let hasLostEntries: Bool
        package let damage: String?
        /// Of the last entry, in Unix seconds.
        package let changedAt: Int64
        package let rebuild: RebuildPlan
    }

    package var dataDirectory: String
    /// Unix seconds; tokens issued then or earlier are revoked.
    package var revokeBefore: Int64?
    /// True if `revokeBefore` does not apply to API keys.
    package var keepsAPIKeys: Bool = false
    /// Adds the entries of audit exports, which are then replayed.
    package var readExports: ((inout LaterEntries) throws(StartError) -> Void)?

    package init(dataDirectory: String, revokeBefore: Int64?) {
        self.dataDirectory = dataDirectory
        self.revokeBefore = revokeBefore
    }

    /// Blocks. The change is one transaction of the log; a crash leaves the member as it was, or one that serves nothing until
    /// this is run again, which goes on from there.
    ///
    /// - Parameter confirm: asked once, while the directory is held.
    package func run(confirm: (Plan) -> Bool) throws(StartError) {
        let directory = try DataDirectory(existing: dataDirectory)
        defer { directory.release() }
        var file = try Self.readMemberFile(directory)
        if let reason = try LineageFile(path: directory.lineagePath).record.fenceReason { throw .fenced(path: directory.path, reason: reason) }
        do {
            let identity = StoreIdentity(clusterID: file.clusterID ?? "", memberID: file.memberID)
            let (stores, state) = try MemberStores.open(
                logPath: directory.logPath, statePath: directory.statePath, archivePath: directory.archivePath, identity: identity)
            defer {
                try? stores.log.close()
                try? stores.state.close()
                try? stores.archive.close()
            }
            var replay = Replay(state, at: stores.state.applied)
            let voters = try Self.newestConfiguration(stores)
            let history = try history(after: replay, stores, file)
            let replayed = history.kept.state
            let member = try check(replayed, before: replay.state, file, voters, hasLostEntries: stores.log.isRecovering)
            // Refused before anything is written.
            let rebuilding = try rebuilding(member, after: history.kept, hardState: stores.log.hardState)
            guard confirm(Self.plan(replayed, applied: replay.state, member, voters, stores, RebuildPlan(history, rebuilding))) else { throw StartError.declined }

            // An interrupted run came so far. Any other log that ends so is that of a member which is alone already.
            let hasRebuilt = try file.phase == .recovering && Self.endsWithRebuilding(stores.log) && isRebuilt(replayed, around: member)
            file.phase = .recovering
            try directory.write(file)
            if !hasRebuilt {
                let entries = history.keptEntries + rebuilding.entries
                let replacedFrom = entries[0].index <= stores.log.lastIndex ? entries[0].index : nil
                try stores.log.perform([StorageOperation(id: 1, hardState: rebuilding.hardState, truncateFrom: replacedFrom, entries: entries)])
            }
            try replay.apply(replay.pending(in: stores.log), to: stores.state)
            guard isRebuilt(replay.state, around: member) else { throw Self.isNotRebuilt }
        } catch {
            throw StartError(error, doing: "cannot recover the member")
        }
        file.peers = []
        file.phase = .ready
        try directory.write(file)
    }

    /// Applies the member's own entries, and then those that only the exports have.
    private func history(after stored: Replay, _ stores: MemberStores, _ file: MemberFile) throws -> ReplayedHistory {
        let own = try stored.pending(in: stores.log)
        var later = LaterEntries(after: stored.applied.index.rawValue, chain: stores.state.applied.chain, own: own)
        // An interrupted run has written the exported entries together with the rebuild.
        if try file.phase != .recovering || !Self.endsWithRebuilding(stores.log) { try readExports?(&later) }
        let missing = later.missing
        var start = stored
        try start.apply(own.filter { $0.index < missing.first?.index ?? .max })
        let history = try ReplayedHistory(missing, after: start)
        guard missing.isEmpty || history.latest.members[file.memberID] != nil else {
            throw StartError.nothingToRecover(path: dataDirectory, reason: "the export contains its removal; restore a backup with --replay instead")
        }
        return history
    }

    private static func readMemberFile(_ directory: DataDirectory) throws(StartError) -> MemberFile {
        guard let file = try directory.readMemberFile(), file.clusterID != nil else { throw .noMember(path: directory.path) }
        guard !file.isVerifier else {
            throw .nothingToRecover(path: directory.path, reason: "it is a verifier and holds none of the cluster's keys; recover another member, or restore a backup")
        }
        // Recovering it would supersede the successor in turn, and undo the revocations that were made there.
        if let successor = directory.successor {
            throw .nothingToRecover(
                path: directory.path,
                reason: "it was superseded by \(successor), whose later changes it lacks; if that cluster is lost, delete \(directory.supersededPath) first")
        }
        switch file.phase {
        case .ready, .recovering: return file
        case .joining: throw .joinUnfinished(path: directory.path)
        case .founding: throw .noMember(path: directory.path)
        case .restoring, .wiping: throw .unfinished(path: directory.path, command: file.phase.command)
        }
    }

    /// Committed or not, as the log's rules have it (docs/consensus.md §7).
    private static func newestConfiguration(_ stores: MemberStores) throws(StorageError) -> Configuration {
        let restored = try stores.log.recover(applied: stores.state.applied.position.index, window: 1)
        return restored.configurations.last?.configuration ?? restored.baseConfiguration
    }

    /// - Parameters:
    ///   - state: with everything that the log holds, an earlier run's entry included.
    ///   - applied: without what this member does not know to be committed, its own removal among it perhaps.
    private func check(
        _ state: TrustState, before applied: TrustState, _ file: MemberFile, _ voters: Configuration, hasLostEntries: Bool
    ) throws(StartError) -> MemberRecord {
        guard state.cluster != nil else {
            throw .nothingToRecover(path: dataDirectory, reason: "it has not received the cluster's state yet; recover another member, or restore a backup")
        }
        guard let member = state.members[file.memberID] ?? applied.members[file.memberID] else {
            throw .nothingToRecover(
                path: dataDirectory, reason: "it was removed from its cluster and may be missing later changes; recover another member, or restore a backup")
        }
        guard file.phase == .recovering || hasLostEntries || !Self.isAlone(member, in: state) || voters.voters != [file.memberID] else {
            throw .nothingToRecover(path: dataDirectory, reason: "it is the only member of its cluster, so it can start without recovery")
        }
        return member
    }

    /// A member, and the only one; not remembered as a removed one, which would refuse itself at its next start.
    private static func isAlone(_ member: MemberRecord, in state: TrustState) -> Bool {
        state.members.values.map(\.id) == [member.id] && state.removedMembers[member.id] == nil
            && state.removedMember(publicKey: member.publicKey) == nil
    }

    /// Everything that was asked for holds, whoever's run did it.
    private func isRebuilt(_ state: TrustState, around member: MemberRecord) -> Bool {
        guard Self.isAlone(member, in: state) else { return false }
        guard let revokeBefore else { return true }
        guard let before = state.permanentRevocationOfEverything?.applying(toAPIKey: !keepsAPIKeys)?.target.before else { return false }
        return before >= revokeBefore
    }

    private static var isNotRebuilt: StartError {
        .internalFailure("the rebuild is incomplete: other members remain, or tokens were not revoked; run this command again")
    }

    /// - Parameter applied: names the others even when an interrupted run has written already that they are none any more.
    private static func plan(
        _ state: TrustState, applied: TrustState, _ member: MemberRecord, _ voters: Configuration, _ stores: MemberStores, _ rebuild: RebuildPlan
    ) -> Plan {
        let known = state.members.values + applied.members.values.filter { state.members[$0.id] == nil }
        let others = known.filter { $0.id != member.id }.sorted { $0.name < $1.name }
        return Plan(
            name: member.name, clusterID: state.cluster?.id ?? "", appliedIndex: stores.state.applied.position.index.rawValue,
            lastIndex: rebuild.lastIndex, others: others.map { Plan.Other(name: $0.name, addresses: $0.addresses) },
            isRemoved: state.members[member.id] == nil, isReplica: !voters.isVoter(member.id), hasLostEntries: stores.log.isRecovering,
            damage: stores.log.damage, changedAt: state.appliedAtMilliseconds / 1_000, rebuild: rebuild)
    }

    private static func endsWithRebuilding(_ log: LogStore) throws(StorageError) -> Bool {
        try log.entries(from: log.lastIndex, through: log.lastIndex, bytesMax: .max).last.map(Rebuilding.isOne) ?? false
    }

    /// What is to follow the log's last entry, tried out.
    private func rebuilding(_ member: MemberRecord, after kept: Replay, hardState: HardState) throws -> Rebuilding {
        var rebuilding = try Rebuilding(
            after: kept, hardState: hardState,
            RebuildCluster(
                origin: .survivor,
                member: NewMember(
                    id: member.id, name: member.name, addresses: member.addresses, publicKey: member.publicKey,
                    certificate: member.certificate),
                revokeBefore: keepsAPIKeys ? nil : revokeBefore))
        if let revokeBefore, keepsAPIKeys { try rebuilding.revokeJWTs(issuedUntil: revokeBefore) }
        guard isRebuilt(rebuilding.state, around: member) else { throw Self.isNotRebuilt }
        return rebuilding
    }
}
