import Crypto
import EventLoop
import Intake
import Logging
import Raft
import Storage

/// The steps with which a verifier gives up its data and joins a cluster as a new member.
extension MemberStart {
    /// Each attempt adds a join token to the successor's log.
    private static let followRetryDelay: Duration = .seconds(10)

    /// Returns nil if the verifier keeps its data, or if an earlier start has joined already.
    ///
    /// Once the data is deleted, the token is kept until the successor has accepted or rejected it.
    mutating func joinSuccessor(_ rejoin: RejoinFile) async throws(StartError) -> Keystore? {
        let token = try JoinToken(text: rejoin.token)
        var isFinal: Bool = true
        defer { if isFinal { try? PrivateFile.remove(RejoinFile.path(in: directory.path)) } }
        if let previous = try directory.readMemberFile(), previous.memberID == rejoin.previousID {
            guard try await leave(previous, for: token) else { return nil }
        }
        let file: MemberFile? = try directory.readMemberFile()
        guard file == nil || file?.phase == .joining else { return nil }
        do throws(StartError) {
            return try await join(file, token)
        } catch {
            if case .joinRefused = error { throw error }
            isFinal = token.expiresAt <= WallClock.nowSeconds() && PrivateFile.exists(directory.memberFilePath)
            throw error
        }
    }

    /// Returns false if the verifier keeps its data and searches again, for example because the successor has stopped.
    private mutating func leave(_ previous: MemberFile, for token: JoinToken) async throws(StartError) -> Bool {
        // Without a keystore, an earlier start was interrupted while it deleted the data.
        let hasData: Bool = [directory.keystorePath, directory.logPath].allSatisfy(PrivateFile.exists)
        if hasData {
            guard token.expiresAt > WallClock.nowSeconds() else { return false }
            do throws(StartError) {
                try await prepareToLeave(previous, for: token)
                nextKey = try endorseNextKey(as: previous.memberID)
            } catch {
                logger.warning("cannot join the successor yet", metadata: ["reason": "\(error)"])
                try? await Task.sleep(for: Self.followRetryDelay)
                return false
            }
        }
        try directory.clear()
        return true
    }

    /// Call this before a verifier's data is deleted. It finds the token's cluster, and exports the log if that cluster
    /// lacks some of its changes.
    func prepareToLeave(_ previous: MemberFile, for token: JoinToken) async throws(StartError) {
        var file = VerifierFile.read(in: directory.path)
        var own: VerifierFile.Membership?
        if file.membership?.id == previous.memberID { own = file.membership }
        let (address, cluster) = try await findCluster(of: token, from: own, remembered: file.addresses)
        file.remember([address])

        // If either history is unknown, only the mark of a successor shows that the logs may differ.
        var commonIndex: LogIndex? = directory.successor == nil ? nil : .zero
        if let own, let history = cluster.history { commonIndex = own.history.commonIndex(with: history) }
        if let commonIndex, let export = try exportChanges(after: commonIndex) {
            file.exports.removeAll { $0.name == export.name }
            file.exports.append(
                VerifierFile.Export(
                    name: export.name, history: own?.history ?? RebuildHistory(),
                    lastChangeIndex: LogIndex(export.lastChangeIndex), keptAt: WallClock.nowSeconds()))
        }
        while file.exports.count > VerifierFile.exportsMax {
            try? PrivateFile.remove("\(directory.path)/\(file.exports.removeFirst().name)")
        }
        // On a full disk, the verifier must still be able to delete its data and start.
        try? save(file)
    }

    /// Skips the members of a test copy, unless the verifier's data belongs to that copy.
    private func findCluster(of token: JoinToken, from own: VerifierFile.Membership?, remembered: [String])
        async throws(StartError) -> (address: String, cluster: MembershipQuery.Description)
    {
        var failures: [String] = []
        for address in Joining.addresses(of: token, peers: options.peers, remembered: remembered) {
            guard let cluster = await MembershipQuery(token: token, address: address, loop: loop).describe() else {
                failures.append("\(address): it does not respond, is not ready, or belongs to another cluster")
                continue
            }
            if cluster.testCopyID == nil || cluster.testCopyID == own?.testCopyID { return (address, cluster) }
            failures.append("\(address): it belongs to a test copy; to join that copy, empty the data directory")
        }
        logger.warning(
            "joining: no member responds, so this verifier keeps its data",
            metadata: ["reason": "\(failures.joined(separator: "; "))"])
        throw .joinUnreachable(failures)
    }

    /// Returns nil if the log has no change after the index, or cannot be read.
    private func exportChanges(after index: LogIndex) throws(StartError) -> LogExport? {
        let export: LogExport?
        do throws(StartError) {
            // The whole log is read only if it must be kept.
            let later: LogExport? = try LogExport(of: directory, from: index.next.rawValue)
            export = later?.lastChangeIndex ?? 0 > index.rawValue ? try LogExport(of: directory) : nil
        } catch {
            logger.warning("cannot export the previous log, which is damaged", metadata: ["reason": "\(error)"])
            return nil
        }
        guard let export else { return nil }
        try export.write(into: directory.path)
        logger.warning(
            "kept an export of changes that the cluster lacks",
            metadata: ["path": "\(directory.path)/\(export.name)", "after_index": "\(index)"])
        return export
    }

    /// Generates the key of the next identity, and signs it with the current key.
    private func endorseNextKey(as member: MemberID) throws(StartError) -> PrivateKey {
        let next: PrivateKey
        let predecessor: Predecessor
        do {
            let keystore = try Keystore.open(path: directory.keystorePath, lock: keystoreLock())
            next = try PrivateKey.generate(.p256)
            predecessor = try Predecessor(member, key: PrivateKey(pkcs8: keystore.memberKey), endorsing: next.publicKey)
        } catch {
            throw StartError(error, doing: "cannot load this member's identity")
        }
        var file = VerifierFile.read(in: directory.path)
        let earlier: [Predecessor] = file.predecessors.filter { $0.member != member }
        file.predecessors = [predecessor] + earlier.prefix(Predecessor.countMax - 1)
        try save(file)
        return next
    }

    private func save(_ file: VerifierFile) throws(StartError) {
        do throws(FileError) {
            try file.write(in: directory.path)
        } catch {
            throw .dataDirectoryUnusable(path: directory.path, reason: "\(error)")
        }
    }
}
