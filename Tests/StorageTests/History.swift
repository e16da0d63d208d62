import JOSE
import Raft
import Storage
import TrustStore

/// A bootstrapped cluster, and the result of each change applied to it.
struct History {
    static let startSeconds: Int64 = 1_700_000_000

    private(set) var state = TrustState()
    private(set) var entries: [(index: LogIndex, changes: [StateChange], outcome: CommandOutcome)] = []
    var seconds = startSeconds

    init() {
        let founder = NewMember(id: Samples.member(1), name: "m1", addresses: ["a:1"], publicKey: [1], certificate: [2])
        let key = NewSigningKey(kid: "k0", algorithm: .es256, publicKey: [3], sealedPrivateKey: [4], start: .active)
        apply(
            FoundCluster(
                id: Samples.identity.clusterID, name: "c", issuer: "https://c", caCertificate: [5], sealedCAKey: [6],
                serverCertificate: [[7]], sealedServerKey: [8], member: founder, signingKeys: [key]))
    }

    /// - Parameter skipped: The number of preceding log entries that are not commands.
    mutating func apply(_ change: any Change, skipping skipped: Int = 0) {
        let index = state.lastCommandIndex.advanced(by: 1 + skipped)
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 0, low: index.rawValue), proposedAfter: index.previous,
            actor: Actor(id: "root", method: "unix", address: nil), change: change)
        let applied = state.apply(Command(proposal, stampedAtMilliseconds: seconds * 1_000), at: index)
        entries.append((index, applied.changes, applied.outcome))
    }

    /// Writes the entries that the store lacks, `batch` entries per transaction.
    func write(to store: StateStore, batch: Int = .max) throws {
        var rest = entries.drop { $0.index <= store.applied.position.index }
        while let last = rest.prefix(batch).last {
            try store.apply(rest.prefix(batch).flatMap(\.changes), through: last.index, term: Term(1))
            rest = rest.dropFirst(batch)
        }
    }
}
