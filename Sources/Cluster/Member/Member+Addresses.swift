package import EventLoop
import HashTreeCollections
import Intake
import Logging
import Probing
import Raft
import Synchronization
import TrustStore

extension Member {
    /// The limit for the delay of the start.
    private static let conflictTimeout: Duration = .seconds(1)

    private static let readinessInterval: Duration = .milliseconds(250)

    /// The address at which `reportAddressConflicts` has found a copy of this member.
    package var copyAddress: String? { shared.copyAddress.withLock { $0 } }

    /// The addresses in the option `peer` at which a member of another cluster responded most recently.
    package var peersInOtherClusters: [String] { shared.peersInOtherClusters.withLock { $0 } }

    /// Members that were created before any of them was running could not find each other then.
    func probePeers(except own: [String], on loop: EventLoop, timeout: Duration) async {
        let addresses: [String] = listedPeers.filter { !own.contains($0) && !shared.advertisedAddresses.contains($0) }
        let others: [String] = await AddressProbe(loop: loop, timeout: timeout).responders(at: addresses)
            .filter { $0.member.map { $0.clusterID != clusterID } ?? false }.map(\.address)
        shared.peersInOtherClusters.withLock { $0 = others }
    }

    /// Warns if no member connects to this one at its first start. Call this once it listens. Returns when the task is
    /// canceled, or when the result is known.
    ///
    /// - Parameter hasJoinedNow: False if an earlier `init` has joined. The voters may have restarted since, and would then
    ///   not dial a replica.
    package func warnIfUnreachable(hasJoinedNow: Bool) async {
        guard !isVerifier, addressAtStart == nil, !shared.bootstrapPeers.isEmpty else { return }
        var expectedSince: MonotonicInstant?
        while !shared.hasBeenDialed.load(ordering: .relaxed) {
            guard (try? await Task.sleep(for: Self.readinessInterval)) != nil else { return }
            guard freshness(of: view).isFresh, !isBeforeItsJoin(view) else {
                expectedSince = nil
                continue
            }
            let since: MonotonicInstant = expectedSince ?? .now()
            expectedSince = since
            guard .now() - since >= ReachabilityCheck.timeout else { continue }
            let isVoter: Bool = await driver.ask { [id] core, _ in core.voters.contains(id) }
            guard isVoter || hasJoinedNow, !shared.hasBeenDialed.load(ordering: .relaxed) else { return }
            let addresses: String = shared.advertisedAddresses.joined(separator: ",")
            return logger.warning(ReachabilityCheck.warning, metadata: ["advertise": "\(addresses)"])
        }
    }

    /// Logs if another process responds at this member's address, or at the one that it had before. Call this before the
    /// member listens, because the probe cannot tell a member from its copy.
    ///
    /// A copy that an operator runs for a test is legitimate, so the member starts anyway.
    package func reportAddressConflicts(on loop: EventLoop) async {
        guard !isVerifier else { return }
        // Further addresses may belong to a load balancer.
        let advertised: String? = shared.advertisedAddresses.first
        let addresses: [String] = [advertised, addressAtStart].compactMap(\.self)
        let own = MemberURI(clusterID: clusterID, memberID: id.description)
        for responder in await AddressProbe(loop: loop, timeout: Self.conflictTimeout).responders(at: addresses) {
            if responder.member == own {
                shared.copyAddress.withLock { $0 = responder.address }
                logger.error(
                    "a copy of this member is running at another address, and the two do not share revocations; if this machine is a clone, stop the member here, delete its data directory, and join with a new token",
                    metadata: ["member": "\(name)", "address": "\(responder.address)"])
            } else if responder.address == advertised {
                logger.warning(
                    "another member responds at this member's advertised address; set the option advertise to an address of this machine, and restart the member",
                    metadata: ["advertise": "\(responder.address)", "member": "\(name(of: responder.member))"])
            }
        }
    }

    private func name(of member: MemberURI?) -> String {
        guard let member, let id = MemberID(member.memberID) else { return "unknown" }
        guard member.clusterID == clusterID else { return "of cluster \(member.clusterID)" }
        return view.state.members[id]?.name ?? shared.bootstrapPeers.first { $0.id == id }?.name ?? member.memberID
    }
}
