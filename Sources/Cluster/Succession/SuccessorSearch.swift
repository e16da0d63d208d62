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

/// Looks for the successor of this member's cluster, and stops this member if it finds one.
///
/// A member queries only the addresses at which it expects its own cluster. A successor never announces itself, so a copy
/// that runs elsewhere cannot affect the original.
package actor SuccessorSearch {
    /// The interval at which a voter queries the addresses of unreachable voters.
    static let voterInterval: Duration = .seconds(1)
    /// All addresses are queried in every tenth round. Replicas wait one more round for every ten members.
    static let roundsPerSweep: Int = 10
    /// The limit for addresses that are neither a voter's nor configured. Later sweeps continue with the others.
    static let replicasPerSweepMax: Int = 16
    static let queryTimeout: Duration = .seconds(3)
    /// The limit for the first sweep, which delays the start.
    static let startTimeout: Duration = .seconds(1)
    static let responseBytesMax: Int = 16 * 1024

    private let member: Member
    private let loop: EventLoop
    private var sweeps: Int = 0
    /// The successor that this member has found, until that is on disk.
    private var unsaved: String?
    /// The result of this verifier's last comparison with the successor's log.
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
            let state: TrustState = member.view.state
            let isSweep: Bool = rounds >= Self.roundsPerSweep + state.members.count / 10
            if isSweep { rounds = 0 }
            await search(isSweep: isSweep, timeout: Self.queryTimeout)
        }
    }

    private func search(isSweep: Bool, timeout: Duration) async {
        save()
        let shared: SharedMemberState = member.shared
        guard !member.isBeforeItsJoin(member.view), !shared.isTestCopy, isSweep || !member.isSuperseded else { return }
        let peers: PeerReachability = await member.driver.ask { $0.peerReachability(at: $1) }
        var addresses: [String] = isSweep || peers.isVoter ? peers.unreachableVoters : []
        if isSweep {
            let known = Set(peers.reachable + shared.advertisedAddresses)
            addresses += (shared.seedAddresses + shared.serviceAddresses.prefix(1)).filter { !known.contains($0) }
            addresses += Self.batch(sweeps, of: peers.unreachableReplicas)
            sweeps += 1
        }
        let found: [String] = await withTaskGroup(of: String?.self) { group in
            for address in Set(addresses) {
                group.addTask { await self.examine(address, timeout: timeout) ? address : nil }
            }
            var found: [String] = []
            for await case let address? in group { found.append(address) }
            return found
        }
        // One at a time, because a second join token would cancel the first.
        for address in found where member.isVerifier && !hasJoinToken { await follow(address) }
    }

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
        guard
            let token = await successor(at: address, timeout: Self.queryTimeout, wantsToken: !hasLost)?.offer?.joinToken
        else { return }
        do throws(FileError) {
            try RejoinFile(previousID: member.id, token: token).write(in: member.directory.path)
            hasJoinToken = true
            member.logger.notice("restarting to join the successor", metadata: ["successor": "\(address)"])
            restart()
        } catch {
            member.logger.error("cannot save the successor's join token", metadata: ["reason": "\(error)"])
        }
    }

    static func batch(_ number: Int, of addresses: [String]) -> [String] {
        (0..<min(addresses.count, replicasPerSweepMax)).map {
            addresses[(number * replicasPerSweepMax + $0) % addresses.count]
        }
    }

    /// Returns true if the successor is at this address.
    private func examine(_ address: String, timeout: Duration) async -> Bool {
        let wasSuperseded: Bool = member.isSuperseded
        guard let name = await successor(at: address, timeout: timeout)?.name else { return false }
        guard !wasSuperseded else { return true }
        let successor: String = "\(name) (\(address))"
        await member.supersede(by: successor)
        unsaved = successor
        save()
        // The second request tells the successor that this member has stopped.
        _ = await self.successor(at: address, timeout: timeout)
        return true
    }

    private func save() {
        guard let successor = unsaved else { return }
        do throws(FileError) {
            try PrivateFile.write(Array("\(successor)\n".utf8), to: member.directory.supersededPath)
            unsaved = nil
        } catch {
            member.logger.error(
                "cannot record that this member was superseded; do not restart it", metadata: ["reason": "\(error)"])
        }
    }

    /// Returns the response of the member at this address if it proves that it belongs to the successor.
    ///
    /// Any certificate is accepted, because the response has its own proof.
    private nonisolated func successor(at address: String, timeout: Duration, wantsToken: Bool = false) async
        -> SuccessorResponse?
    {
        let lastResult: Bool? = await hasLostRevocations
        let hasLost: Bool? = wantsToken ? false : lastResult == true ? true : nil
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
        guard let response, response.status == .ok, let metadata = (try? JSON(parsing: response.body))?["metadata"],
            let body = try? SuccessorResponse(json: metadata),
            SuccessionProof(identity, member.view.state, channelBinding: response.channelBinding)?.accepts(body) == true
        else { return nil }
        return body
    }
}
