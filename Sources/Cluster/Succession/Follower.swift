import EventLoop
import HashTreeCollections
import Intake
import Logging
import Raft
import Synchronization
import TrustStore

/// Makes a verifier join the successor that `SuccessorSearch` has found. It joins as a new member, because the two logs
/// may conflict.
///
/// Both kinds of verifier take the same steps. A permanent one gets a join token from the successor, and waits for the
/// operator if it has lost revocations. An ephemeral one uses its own token, also when its cluster has only forgotten it.
actor Follower {
    private let query: SuccessorQuery
    private let restart: @Sendable () -> Void
    private var file: VerifierFile
    private var savedFile: VerifierFile
    private var hasLostRevocations: Bool = false
    private var isRestarting: Bool = false
    private var reportedExport: KeptExport?
    /// The members that `memberAddresses` was computed from.
    private var knownMembers: TreeDictionary<MemberID, MemberRecord> = TreeDictionary()
    private var memberAddresses: [String] = []

    private var member: Member { query.member }

    init(_ query: SuccessorQuery, restart: @escaping @Sendable () -> Void) {
        self.query = query
        self.restart = restart
        file = VerifierFile.read(in: query.member.directory.path)
        savedFile = file
    }

    var knownAddresses: [String] { file.addresses }

    func facts() async -> SuccessorQuery.VerifierFacts {
        let lastIndex: LogIndex = await member.lastStoredIndex()
        // False would request a join token.
        return SuccessorQuery.VerifierFacts(
            lastIndex: lastIndex, hasLostRevocations: hasLostRevocations ? true : nil, predecessors: file.predecessors,
            keptExport: reportedExport)
    }

    // MARK: - Following

    /// - Parameters:
    ///   - found: The successor's responses, by address.
    ///   - addresses: All addresses of the sweep.
    func follow(_ found: [String: SuccessorResponse], among addresses: Set<String>, timeout: Duration) async {
        // These run one at a time, because a second join token would cancel the first.
        for (address, response) in found where !isRestarting {
            if let offer = response.offer { await accept(offer, at: address) }
        }
        guard !isRestarting, !found.values.contains(where: \.needsNewToken) else { return }
        if let address = await addressThatHasForgotten(among: addresses, timeout: timeout) { rejoin(through: address) }
    }

    private func accept(_ offer: FollowOffer, at address: String) async {
        let lostRevocation: String?
        do throws(AuditError) {
            lostRevocation = try await member.lostRevocation(beyond: offer, checked: file.checkedEntries)
        } catch {
            return
        }
        if let lostRevocation, !hasLostRevocations {
            member.logger.error(
                "this verifier does not join the successor, which lacks some of its revocations; run 'credence doctor' there",
                metadata: [
                    "successor": "\(address)", "after_index": "\(offer.commonIndex)", "reason": "\(lostRevocation)",
                ])
        }
        hasLostRevocations = lostRevocation != nil
        if member.ephemeralToken == nil {
            guard await saveJoinToken(from: address) else { return }
            if let checked = try? await member.checkCommonEntries(of: offer, checked: file.checkedEntries) {
                file.checkedEntries = checked
            }
        }
        member.logger.notice("restarting to join the successor", metadata: ["successor": "\(address)"])
        rejoin(through: address)
    }

    /// Reports the result of the comparison. If no revocation is lost, the successor responds with a token.
    private func saveJoinToken(from address: String) async -> Bool {
        var compared: SuccessorQuery.VerifierFacts = await facts()
        compared.hasLostRevocations = hasLostRevocations
        let response = await query.successor(at: address, compared, timeout: SuccessorSearch.queryTimeout)
        guard let token = response?.offer?.joinToken else { return false }
        do throws(FileError) {
            try RejoinFile(previousID: member.id, token: token).write(in: member.directory.path)
            return true
        } catch {
            member.logger.error("cannot save the successor's join token", metadata: ["reason": "\(error)"])
            return false
        }
    }

    /// Nil unless this is a stale ephemeral verifier, and the cluster of its token does not know it.
    private func addressThatHasForgotten(among addresses: Set<String>, timeout: Duration) async -> String? {
        guard let token = member.ephemeralToken, !member.freshness(of: member.view).vouches else { return nil }
        let id: MemberID = member.id
        let testCopyID: String? = member.view.state.cluster?.testCopyID
        return await withTaskGroup(of: String?.self) { [loop = query.loop] group in
            for address in addresses {
                group.addTask {
                    let query = MembershipQuery(token: token, address: address, loop: loop, timeout: timeout)
                    return await query.hasForgotten(id, testCopyID: testCopyID) ? address : nil
                }
            }
            for await case let address? in group { return address }
            return nil
        }
    }

    private func rejoin(through address: String) {
        isRestarting = true
        file.remember([address])
        save()
        restart()
    }

    // MARK: - What the verifier remembers

    func saveKnowledge() {
        guard !isRestarting else { return }
        let state: TrustState = member.view.state
        // This runs every second. Unchanged tables share their storage, so the comparison visits no member.
        if state.members != knownMembers { memberAddresses = state.joinAddresses }
        knownMembers = state.members
        let current: [String] = expectedAddresses(state)
        if !Set(file.addresses).isSuperset(of: current.prefix(VerifierFile.addressesMax)) { file.remember(current) }
        if !member.isBeforeItsJoin(member.view) {
            file.membership = VerifierFile.Membership(
                id: member.id, history: RebuildHistory(of: state), testCopyID: state.cluster?.testCopyID,
                harmlessEdits: member.shared.harmlessEdits.withLock { $0.ranges })
        }
        save()
    }

    /// The issuer URL of a new cluster is its service address, so that is included.
    private func expectedAddresses(_ state: TrustState) -> [String] {
        let shared: SharedMemberState = member.shared
        let issuer: String? = state.cluster.flatMap { IssuerHost.address(of: $0.issuer) }
        let configured: [String] = shared.serviceAddresses + (shared.verifierToken?.addresses ?? [])
        return configured + [issuer].compactMap(\.self) + memberAddresses
            + shared.bootstrapPeers.flatMap(\.addresses)
    }

    /// After a failure, the next round tries again.
    private func save() {
        guard file != savedFile, (try? file.write(in: member.directory.path)) != nil else { return }
        savedFile = file
    }

    // MARK: - Kept exports

    /// Tells the members at these addresses which export has changes that they lack, so that their doctors can name it.
    func reportExport(to addresses: [String], onlyIfChanged: Bool, timeout: Duration) async {
        guard member.freshness(of: member.view).isFresh, !addresses.isEmpty else { return }
        let export: KeptExport? = exportToReport
        let hasChanged: Bool = export != reportedExport
        let isReminderDue: Bool = export != nil && !onlyIfChanged
        guard hasChanged || isReminderDue else { return }
        reportedExport = export
        member.shared.keptExports.note(export, of: member.id, now: .now())
        let facts: SuccessorQuery.VerifierFacts = await facts()
        await withTaskGroup { [query] group in
            for address in addresses {
                group.addTask { _ = await query.successor(at: address, facts, timeout: timeout) }
            }
        }
    }

    /// The newest one. An export is reported until it is deleted, or for as long as verifiers can follow.
    private var exportToReport: KeptExport? {
        guard !file.exports.isEmpty else { return nil }
        let state: TrustState = member.view.state
        let reportedFrom: Int64 = member.time.roughSeconds - FollowOffer.seconds
        for export in file.exports.reversed()
        where export.keptAt > reportedFrom && export.hasUnreviewedChanges(for: state) {
            let path: String = "\(member.directory.path)/\(export.name)"
            if PrivateFile.exists(path) { return KeptExport(path: path, lastChangeIndex: export.lastChangeIndex) }
        }
        return nil
    }
}
