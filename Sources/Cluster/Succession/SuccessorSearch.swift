import Crypto
package import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Logging
import Raft
import TLS
import TrustStore

/// Looks for the successor of this member's cluster, and stops this member if it finds one. A successor is a cluster
/// that a restore or a recovery has created from this one.
///
/// A member queries only the addresses at which it expects its own cluster. A successor never announces itself, so a copy
/// that runs elsewhere cannot affect the original.
///
/// The search runs in rounds. In an ordinary round, a voter queries the unreachable voters. In a *sweep*, every member
/// queries them, as well as the configured addresses and some unreachable replicas.
package actor SuccessorSearch {
    /// The interval at which a voter queries the addresses of unreachable voters.
    static let voterInterval: Duration = .seconds(1)
    /// The number of rounds from one sweep to the next in a small cluster.
    static let roundsPerSweep: Int = 10
    /// In a larger cluster, sweeps are one more round apart for every this many members.
    private static let membersPerExtraRound: Int = 10
    /// The limit for addresses that are neither a voter's nor configured. Later sweeps continue with the others.
    static let replicasPerSweepMax: Int = 16
    static let queryTimeout: Duration = .seconds(3)
    /// The limit for the first sweep, which delays the start.
    static let startTimeout: Duration = .seconds(1)
    static let responseBytesMax: Int = 16 * 1024

    private let member: Member
    private let loop: EventLoop
    private var sweeps: Int = 0
    /// The name and address of the successor that this member has found, until they are on disk.
    private var unsavedSuccessor: String?
    /// Whether this verifier has revocations that the successor lacks. Nil until it has compared the two logs.
    private var hasLostRevocations: Bool?
    private var hasJoinToken: Bool = false
    private let restart: @Sendable () -> Void

    /// - Parameter restart: Called when a verifier has saved the token with which its next start joins the successor.
    package init(for member: Member, on loop: EventLoop, restart: @escaping @Sendable () -> Void) {
        self.restart = restart
        self.member = member
        self.loop = loop
    }

    /// Call this before the member serves clients, so that an old member accepts no token while its successor is running.
    package func sweepAtStart() async { await search(isSweep: true, timeout: Self.startTimeout) }

    /// Returns when the task is canceled.
    package func run() async {
        var rounds: Int = 0
        while (try? await Task.sleep(for: Self.voterInterval)) != nil {
            rounds += 1
            let extraRounds: Int = member.view.state.members.count / Self.membersPerExtraRound
            let isSweep: Bool = rounds >= Self.roundsPerSweep + extraRounds
            if isSweep { rounds = 0 }
            await search(isSweep: isSweep, timeout: Self.queryTimeout)
        }
    }

    private func search(isSweep: Bool, timeout: Duration) async {
        saveSuccessor()
        guard !member.isBeforeItsJoin(member.view), !member.shared.isTestCopy else { return }
        // A member that has already stopped takes part only in sweeps.
        guard isSweep || !member.isSuperseded else { return }
        let peers: PeerReachability = await member.driver.ask { $0.peerReachability(at: $1) }
        var addresses: [String] = []
        if isSweep {
            addresses = sweepAddresses(peers)
            sweeps += 1
        } else if peers.isVoter {
            addresses = peers.unreachableVoters
        }
        let found: [String] = await examine(Set(addresses), timeout: timeout)
        // These run one at a time, because a second join token would cancel the first.
        for address in found where member.isVerifier && !hasJoinToken { await follow(address) }
    }

    private func sweepAddresses(_ peers: PeerReachability) -> [String] {
        let shared: SharedMemberState = member.shared
        let ofOwnCluster = Set(peers.reachable + shared.advertisedAddresses)
        let configured: [String] = shared.seedAddresses + shared.serviceAddresses.prefix(1)
        let replicas: [String] = Self.batch(sweeps, of: peers.unreachableReplicas)
        return peers.unreachableVoters + configured.filter { !ofOwnCluster.contains($0) } + replicas
    }

    /// Examines the addresses concurrently, and returns those at which the successor responds.
    private func examine(_ addresses: Set<String>, timeout: Duration) async -> [String] {
        await withTaskGroup(of: String?.self) { group in
            for address in addresses {
                group.addTask {
                    let isSuccessor = await self.examine(address, timeout: timeout)
                    return isSuccessor ? address : nil
                }
            }
            var found: [String] = []
            for await case let address? in group { found.append(address) }
            return found
        }
    }

    /// Compares this verifier's log with the successor's. If no revocation would be lost, saves a join token and restarts.
    private func follow(_ address: String) async {
        guard let offer = await successor(at: address, timeout: Self.queryTimeout)?.offer,
            let hasLost = try? await member.hasRevocations(beyond: offer)
        else { return }
        if hasLost, hasLostRevocations != true {
            member.logger.error(
                "this verifier does not join the successor, which lacks some of its revocations; run `credence doctor` there",
                metadata: ["successor": "\(address)", "after_index": "\(offer.commonIndex)"])
        }
        hasLostRevocations = hasLost
        // The second request reports the result of the comparison.
        let response = await successor(at: address, timeout: Self.queryTimeout, wantsToken: !hasLost)
        guard let token = response?.offer?.joinToken else { return }
        do throws(FileError) {
            try RejoinFile(previousID: member.id, token: token).write(in: member.directory.path)
            hasJoinToken = true
            member.logger.notice("restarting to join the successor", metadata: ["successor": "\(address)"])
            restart()
        } catch {
            member.logger.error("cannot save the successor's join token", metadata: ["reason": "\(error)"])
        }
    }

    /// Returns the addresses for the sweep with this number. Each batch continues after the previous one, and wraps around.
    static func batch(_ number: Int, of addresses: [String]) -> [String] {
        let start: Int = number * replicasPerSweepMax
        let count: Int = min(addresses.count, replicasPerSweepMax)
        return (start..<start + count).map { addresses[$0 % addresses.count] }
    }

    /// Returns true if the successor is at this address. In that case, stops this member unless it has already stopped.
    private func examine(_ address: String, timeout: Duration) async -> Bool {
        let wasSuperseded: Bool = member.isSuperseded
        guard let name = await successor(at: address, timeout: timeout)?.name else { return false }
        guard !wasSuperseded else { return true }
        let successor: String = "\(name) (\(address))"
        await member.supersede(by: successor)
        unsavedSuccessor = successor
        saveSuccessor()
        // The second request tells the successor that this member has stopped.
        _ = await self.successor(at: address, timeout: timeout)
        return true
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

    /// Returns the value for `SuccessorRequest.hasLostRevocations`. False requests a join token, so it is sent only when
    /// one is wanted.
    private func lossToReport(wantsToken: Bool) -> Bool? {
        if wantsToken { return false }
        return hasLostRevocations == true ? true : nil
    }

    /// Returns the response of the member at this address if it proves that it belongs to the successor.
    ///
    /// Any certificate is accepted, because the response has its own proof.
    private nonisolated func successor(at address: String, timeout: Duration, wantsToken: Bool = false) async
        -> SuccessorResponse?
    {
        let hasLost: Bool? = await lossToReport(wantsToken: wantsToken)
        let verifierIndex: LogIndex? = member.isVerifier ? member.view.index : nil
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(identity: nil, alpn: ["http/1.1"], verification: .custom { _ in true })
        else { return nil }
        let identity = member.identity
        let state = member.view.state
        let name = member.name
        let isSuperseded = member.isSuperseded
        let endpoint = HTTPEndpoint.tls(host: target.host, port: target.port, context, serverName: nil)
        let client = HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax)
        let response: ClientResponse? = try? await client.send(to: endpoint, timeout: timeout) { channelBinding in
            let body = SuccessorRequest(
                member: identity.id, name: name, certificate: identity.certificate.der,
                proof: SuccessionProof(identity, state, channelBinding: channelBinding)?.ofRequest ?? [],
                address: address, generation: .latestPossible(of: state), isSuperseded: isSuperseded,
                verifierIndex: verifierIndex, hasLostRevocations: hasLost)
            return ClientRequest(
                method: .post, target: SuccessorRequest.path, fields: [.contentType: "application/json"],
                body: .bytes(body.json.encoded()))
        }
        guard let response else { return nil }
        return authenticatedBody(of: response)
    }

    private nonisolated func authenticatedBody(of response: ClientResponse) -> SuccessorResponse? {
        guard response.status == .ok, let metadata = (try? JSON(parsing: response.body))?["metadata"],
            let body = try? SuccessorResponse(json: metadata)
        else { return nil }
        guard let proof = SuccessionProof(member.identity, member.view.state, channelBinding: response.channelBinding),
            proof.accepts(body)
        else { return nil }
        return body
    }
}
