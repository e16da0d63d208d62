package import EventLoop
import HashTreeCollections
import Intake
import Logging
import Raft
import TrustStore

/// Looks for the successor of this member's cluster, and stops this member if it finds one. A successor is a cluster
/// that a restore or a recovery has created from this one. A verifier then follows it.
///
/// A member queries only the addresses at which it expects its own cluster. No request can stop the member that
/// receives it, so a copy that runs elsewhere cannot stop the original.
///
/// The search runs in rounds. In an ordinary round, a voter queries the unreachable voters. In a *sweep*, every member
/// queries them, as well as the configured addresses and some unreachable replicas. A stale verifier sweeps more often,
/// and queries every address that it has ever known.
package actor SuccessorSearch {
    /// The interval at which a voter queries the addresses of unreachable voters.
    static let voterInterval: Duration = .seconds(1)
    /// The number of rounds from one sweep to the next in a small cluster.
    static let roundsPerSweep: Int = 10
    /// The same for a stale verifier that has not found the successor.
    private static let roundsPerUrgentSweep: Int = 2
    /// In a larger cluster, sweeps are one more round apart for every this many members.
    private static let membersPerExtraRound: Int = 10
    /// The limit for addresses that are neither a voter's nor configured. Later sweeps continue with the others.
    static let replicasPerSweepMax: Int = 16
    static let queryTimeout: Duration = .seconds(3)
    /// The limit for the first sweep, which delays the start.
    static let startTimeout: Duration = .seconds(1)
    static let responseBytesMax: Int = 16 * 1024

    private let member: Member
    private let query: SuccessorQuery
    /// Nil unless the member is a verifier.
    private let follower: Follower?
    private var sweeps: Int = 0
    /// The name and address of the successor that this member has found, until they are on disk.
    private var unsavedSuccessor: String?
    /// True if the successor responded in the last sweep.
    private var isSuccessorReachable: Bool = false

    /// - Parameter restart: Called when a verifier is ready to join a cluster as a new member at its next start.
    package init(for member: Member, on loop: EventLoop, restart: @escaping @Sendable () -> Void) {
        self.member = member
        query = SuccessorQuery(member: member, loop: loop)
        follower = member.isVerifier ? Follower(query, restart: restart) : nil
    }

    /// Call this before the member serves clients, so that an old member accepts no token while its successor is running.
    package func sweepAtStart() async { await search(isSweep: true, timeout: Self.startTimeout) }

    /// Also runs the search for a second cluster. Returns when the task is canceled.
    package func run() async {
        await withDiscardingTaskGroup { [query] group in
            group.addTask { await SecondClusterSearch(for: query.member, on: query.loop).run() }
            await runRounds()
        }
    }

    private func runRounds() async {
        var rounds: Int = 0
        while (try? await Task.sleep(for: Self.voterInterval)) != nil {
            rounds += 1
            let isSweep: Bool = rounds >= roundsUntilSweep
            if isSweep { rounds = 0 }
            await member.markTestCopyIfNeeded()
            await search(isSweep: isSweep, timeout: Self.queryTimeout)
        }
    }

    private var isStaleVerifier: Bool { member.isVerifier && !member.freshness(of: member.view).isFresh }

    private var roundsUntilSweep: Int {
        if isStaleVerifier, !isSuccessorReachable { return Self.roundsPerUrgentSweep }
        return Self.roundsPerSweep + member.view.state.members.count / Self.membersPerExtraRound
    }

    private func search(isSweep: Bool, timeout: Duration) async {
        saveSuccessor()
        await follower?.saveKnowledge()
        guard !member.shared.isUnmarkedTestCopy else { return }
        // A member that has already stopped takes part only in sweeps.
        guard isSweep || !member.isSuperseded else { return }
        let peers: PeerReachability = await member.driver.ask { $0.peerReachability(at: $1) }
        guard isSweep else {
            if peers.isVoter { _ = await examine(Set(peers.unreachableVoters), timeout: timeout) }
            await follower?.reportExport(to: peers.reachable, onlyIfChanged: true, timeout: timeout)
            return
        }
        let addresses: Set<String> = await sweepAddresses(peers)
        sweeps += 1
        async let probe: Void = member.probePeers(except: peers.reachable, on: query.loop, timeout: timeout)
        let found: [String: SuccessorResponse] = await examine(addresses, timeout: timeout)
        await probe
        isSuccessorReachable = !found.isEmpty
        await follower?.follow(found, among: addresses, timeout: timeout)
        await follower?.reportExport(to: peers.reachable, onlyIfChanged: false, timeout: timeout)
    }

    private func sweepAddresses(_ peers: PeerReachability) async -> Set<String> {
        let shared: SharedMemberState = member.shared
        let ofOwnCluster = Set(peers.reachable + shared.advertisedAddresses)
        var configured: [String] = shared.seedAddresses + shared.serviceAddresses.prefix(1)
        var others: [String] = peers.unreachableReplicas
        if let follower, isStaleVerifier {
            configured += shared.verifierToken?.addresses ?? []
            others = await follower.knownAddresses
        }
        return Set(
            peers.unreachableVoters + configured.filter { !ofOwnCluster.contains($0) } + Self.batch(sweeps, of: others))
    }

    /// Returns the addresses for the sweep with this number. Each batch continues after the previous one, and wraps around.
    static func batch(_ number: Int, of addresses: [String]) -> [String] {
        let start: Int = number * replicasPerSweepMax
        let count: Int = min(addresses.count, replicasPerSweepMax)
        return (start..<start + count).map { addresses[$0 % addresses.count] }
    }

    /// Examines the addresses concurrently, and returns the successor's responses by address.
    private func examine(_ addresses: Set<String>, timeout: Duration) async -> [String: SuccessorResponse] {
        // Before its join, a member cannot tell which cluster is the later one.
        guard !member.isBeforeItsJoin(member.view) else { return [:] }
        return await withTaskGroup(of: (String, SuccessorResponse?).self) { group in
            for address in addresses {
                group.addTask { (address, await self.examine(address, timeout: timeout)) }
            }
            var found: [String: SuccessorResponse] = [:]
            for await (address, response) in group { found[address] = response }
            return found
        }
    }

    /// Returns the response if the successor is at this address. In that case, stops this member unless it has stopped.
    private func examine(_ address: String, timeout: Duration) async -> SuccessorResponse? {
        let wasSuperseded: Bool = member.isSuperseded
        let facts: SuccessorQuery.VerifierFacts? = await follower?.facts()
        guard let response = await query.successor(at: address, facts, timeout: timeout) else { return nil }
        guard !wasSuperseded else { return response }
        let successor: String = "\(response.name) (\(address))"
        await member.supersede(by: successor)
        unsavedSuccessor = successor
        saveSuccessor()
        // The second request tells the successor that this member has stopped.
        return await query.successor(at: address, facts, timeout: timeout)
    }

    /// Records on disk that this member was superseded. After a failure, the next round tries again.
    private func saveSuccessor() {
        guard let successor = unsavedSuccessor else { return }
        do throws(FileError) {
            try PrivateFile.write(Array("\(successor)\n".utf8), to: member.directory.supersededPath)
            unsavedSuccessor = nil
        } catch {
            member.logger.error(
                "cannot record that this member was superseded; do not restart it", metadata: ["reason": "\(error)"])
        }
    }
}
