import JOSE
import MemberCore
import Raft
import TrustStore

/// Builds the data directory with which the initial members start. Its log creates the cluster and adds each of them.
struct Bootstrap {
    static let clusterID = "0123456789abcdef0123456789abcdef"

    private(set) var disk = Disk()
    private(set) var state = TrustState()
    private let voters: Configuration

    init(_ machines: [Machine], _ profile: ClusterProfile) {
        voters = Configuration(voters: machines.prefix(profile.voters).map(\.id))
        disk.hardState = HardState(term: Term(1))
        append(.configuration, voters.encoded(), changes: [])
        var cluster = FoundCluster(
            id: Self.clusterID, name: "simulated", issuer: SimulatedTokens.issuer, caCertificate: [1], sealedCAKey: [1],
            serverCertificate: [[1]], sealedServerKey: [1], member: Self.member(machines[0]),
            signingKeys: [SimulatedTokens.signingKey])
        cluster.settings = profile.settings
        cluster.settings.votersMax = Int64(profile.voters)
        apply(cluster)
        apply(RaiseFeatureLevel(TrustState.featureLevel))
        if profile.reportsUses {
            apply(ChangeSettings(SettingsChange([.useReportSeconds: 1])))
            for id in SimulatedTokens.stored { apply(SimulatedTokens.record(of: id)) }
        }
        for machine in machines.dropFirst() {
            apply(Self.joinToken(for: machine))
            apply(Self.join(machine))
        }
    }

    static func joinToken(for machine: Machine) -> AddJoinToken {
        let suffixLength = machine.isEphemeral ? SimulatedCluster.Member.ephemeralSuffix.count : 0
        return AddJoinToken(
            id: machine.name, memberName: String(machine.name.dropLast(suffixLength)), secretHash: secretHash,
            expiresAt: SimulatedTokens.expiresAt,
            admission: Admission(isForVerifiers: machine.isVerifier, isEphemeral: machine.isEphemeral))
    }

    static func join(_ machine: Machine) -> JoinMember {
        JoinMember(tokenID: machine.name, secretHash: secretHash, member: member(machine))
    }

    private static let secretHash = [UInt8](repeating: 1, count: 32)

    private static func member(_ machine: Machine) -> NewMember {
        NewMember(
            id: machine.id, name: machine.name, addresses: [machine.address], publicKey: machine.publicKey,
            certificate: [1])
    }

    private mutating func apply(_ change: any Change) {
        let last = disk.state.applied.index
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 1, low: last.rawValue), proposedAfter: last, actor: .system, change: change)
        let command = Command(proposal, stampedAtMilliseconds: MachineClock.epochMilliseconds)
        let transition = state.apply(command, at: last.next)
        guard case .done = transition.outcome else {
            preconditionFailure("cannot bootstrap the cluster: \(transition.outcome)")
        }
        append(.command, command.encode(), changes: transition.changes)
    }

    private mutating func append(_ kind: EntryKind, _ payload: [UInt8], changes: [StateChange]) {
        let entry = Entry(index: disk.state.applied.index.next, term: Term(1), kind: kind, payload: payload)
        let digest = SimulatedDigests().digest(after: disk.state.applied.digest, entry: entry, changes: changes)
        disk.entries.append(entry)
        disk.state.record(
            changes, through: AppliedPosition(position: entry.position, digest: digest, configuration: voters))
    }
}
