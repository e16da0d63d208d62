/// Decides what a member with an empty data directory does, from the responses of its listed peers. A pure value.
///
/// Only one process may ever create the cluster. It must be first in the sorted list, and every listed peer must have proved
/// that it is empty and has the same list.
///
/// The responses of one round arrive at different times. One peer could join a cluster after it has responded, and another
/// could lose its data before it responds. Two identical rounds show that all peers were empty at the same moment.
package struct BootstrapPlan: Sendable {
    /// A process with an empty data directory.
    package struct Candidate: Equatable, Sendable {
        /// Random, and new each time the process starts to wait. A member recognizes its own response by it.
        package let instance: String
        /// Its advertised addresses, normalized.
        let addresses: [String]
        /// Its `--peer` list, normalized.
        package let peers: [String]

        package init(instance: String, addresses: [String], peers: [String]) {
            self.instance = instance
            self.addresses = Set(addresses.map { $0.lowercased() }).sorted()
            self.peers = Set(peers.map { $0.lowercased() }).sorted()
        }
    }

    package enum PeerState: Equatable, Sendable {
        case member(cluster: String, isTestCopy: Bool = false)
        case empty(Candidate)
        /// It did not respond, or did not prove that it knows the cluster secret.
        case missing(reason: String)
    }

    package enum Step: Equatable, Sendable {
        case create
        /// This member creates the cluster if the next round has the same responses.
        case confirm
        /// A cluster exists, and its members responded at these addresses.
        case join(through: [String])
        case wait(BootstrapWait)
    }

    /// A listed peer that has proved that it is empty.
    private struct EmptyPeer {
        /// The address in the peer list at which it responded.
        let address: String
        let candidate: Candidate
    }

    private let own: Candidate
    /// By address. A listed peer without an entry is missing.
    private let states: [String: PeerState]
    /// The states in the previous round.
    private let previous: [String: PeerState]

    package init(own: Candidate, states: [String: PeerState], previous: [String: PeerState]) {
        self.previous = previous
        self.own = own
        self.states = states
    }

    package var step: Step {
        var clusters: [String: [String]] = [:]
        var testCopies: [String: [String]] = [:]
        var missing: [String] = []
        var empty: [EmptyPeer] = []
        for address in own.peers {
            switch states[address] {
            case .member(let cluster, isTestCopy: false): clusters[cluster, default: []].append(address)
            case .member(let cluster, isTestCopy: true): testCopies[cluster, default: []].append(address)
            case .empty(let candidate): empty.append(EmptyPeer(address: address, candidate: candidate))
            case .missing, nil: missing.append(address)
            }
        }
        // A test copy at a reused address has the original's ID, and may have its secret too. A missing peer may
        // belong to the original.
        if clusters.isEmpty, missing.isEmpty { clusters = testCopies }
        if clusters.count > 1 { return .wait(.differentClusters(clusters)) }
        if let members = clusters.values.first { return .join(through: members) }
        guard missing.isEmpty, let first = empty.first else { return .wait(.missingPeers(missing)) }
        return step(amongEmpty: empty, first: first)
    }

    /// Decides the step when every listed peer has responded and is empty.
    private func step(amongEmpty peers: [EmptyPeer], first: EmptyPeer) -> Step {
        let differing = peers.filter { $0.candidate.peers != own.peers }
        guard differing.isEmpty else { return .wait(.differentPeerLists(differing.map(\.address))) }

        // An alias or a load balancer may lead to any member. It could hide one that has data, or make two members first.
        let aliases = peers.filter { peer in
            let respondsAtSeveralAddresses = peers.count { $0.candidate.instance == peer.candidate.instance } > 1
            let mustAdvertiseAddress = peer.address == first.address || respondsAtSeveralAddresses
            return mustAdvertiseAddress && !peer.candidate.addresses.contains(peer.address)
        }
        guard aliases.isEmpty else { return .wait(.notAdvertised(aliases.map(\.address))) }

        guard first.candidate.instance == own.instance else { return .wait(.firstPeer(first.address)) }
        return states == previous ? .create : .confirm
    }
}
