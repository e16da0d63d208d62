package import EventLoop
import HashTreeCollections
import Raft
package import TrustStore

/// Looks for a second cluster after a restore or a recovery: members that accept the same tokens, but do not receive
/// this cluster's revocations. Both sides record what they find (docs/consensus.md §10).
///
/// It stops neither side. Each may have revocations that the other lacks, so an operator must choose.
package struct SecondClusterSearch: Sendable {
    private static let interval: Duration = .seconds(10)
    /// The other side records this member only if it accepts tokens, so the search waits for that.
    private static let readinessInterval: Duration = .milliseconds(250)
    /// How long after a rebuild the previous addresses are queried. They may belong to other hosts later.
    static let seconds: Int64 = 30 * 86_400
    /// The limit for the previous addresses in `searchNow`.
    private static let addressesAtOnceMax: Int = 64

    private let query: SuccessorQuery

    private var member: Member { query.member }

    package init(for member: Member, on loop: EventLoop) { query = SuccessorQuery(member: member, loop: loop) }

    /// Returns when the task is canceled.
    func run() async {
        guard !member.isVerifier else { return }
        var sweeps: Int = 0
        var pause: Duration = .zero
        while (try? await Task.sleep(for: pause)) != nil {
            guard member.acceptsTokens else {
                pause = Self.readinessInterval
                continue
            }
            pause = Self.interval
            await sweep(sweeps)
            sweeps += 1
        }
    }

    /// Returns the members of a second cluster that respond now, sorted by name.
    package func searchNow() async -> [SecondClusterMember] {
        let previous: [String] = Array(previousAddresses.prefix(Self.addressesAtOnceMax))
        return await search(previous + priorityAddresses)
    }

    private func sweep(_ number: Int) async {
        let addresses: [String] = SuccessorSearch.batch(number, of: previousAddresses) + priorityAddresses
        guard !addresses.isEmpty, await member.driver.ask({ $0.peerReachability(at: $1) }).isVoter else { return }
        _ = await search(addresses)
    }

    private var previousAddresses: [String] { member.view.state.previousAddresses(at: member.time.roughSeconds) }

    /// The addresses of the recorded members. After a recent rebuild, also the configured ones.
    private var priorityAddresses: [String] {
        let state: TrustState = member.view.state
        let recorded: [String] = state.secondClusterMembers.flatMap(\.addresses)
        guard let rebuiltAt = RebuildHistory(of: state).rebuiltAt, member.time.roughSeconds < rebuiltAt + Self.seconds
        else { return recorded }
        return recorded + member.listedPeers + member.serviceAddresses.prefix(1)
    }

    private func search(_ addresses: [String]) async -> [SecondClusterMember] {
        guard !member.isTestCopy else { return [] }
        let others: Set<String> = Set(addresses).subtracting(member.shared.advertisedAddresses)
        return await withTaskGroup(of: SecondClusterMember?.self) { group in
            for address in others { group.addTask { await examine(address) } }
            var found: [MemberID: SecondClusterMember] = [:]
            for await case let other? in group { found[other.id] = other }
            return found.values.sorted { ($0.name, $0.id) < ($1.name, $1.id) }
        }
    }

    private func examine(_ address: String) async -> SecondClusterMember? {
        guard let (other, history) = await query.secondCluster(at: address, timeout: SuccessorSearch.queryTimeout)
        else { return nil }
        return await member.noteSecondCluster(other, history: history) ? other : nil
    }
}

extension TrustState {
    /// The addresses of the members that a recent rebuild has left behind, starting with the latest rebuild.
    ///
    /// - Parameter now: Unix seconds.
    func previousAddresses(at now: Int64) -> [String] {
        let recent: [RemovedMemberRecord] = previousMembers.filter { now < $0.removedAt + SecondClusterSearch.seconds }
        var seen: Set<String> = []
        return recent.sorted { $0.index > $1.index }.flatMap(\.addresses).filter { seen.insert($0).inserted }
    }
}
