import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// The log entries that repeat later revocations in a restored cluster, and what they achieved.
package struct RepeatedRevocations: Sendable {
    /// They follow the entries of the rebuild. Each has been tried, and none is rejected.
    private(set) var entries: [Entry] = []
    /// How many changes of each kind were repeated.
    package private(set) var counts: [String: Int] = [:]
    /// How many later changes of each kind were not repeated, because they are not revocations or removals.
    package let lostCounts: [String: Int]
    /// The revocations and removals that the restored state rejected, each with the reason.
    package private(set) var failures: [String] = []

    /// The target was created after the backup or has ended, so the restored cluster does not trust it.
    private static let unknownTargets: Set<RefusalCode> = [
        .namedTokenUnknown, .clientUnknown, .issuerUnknown, .issuerRuleUnknown, .signingKeyUnknown, .authorityUnknown,
        .apiKeyUnknown, .apiKeyEnded,
    ]

    init(_ later: LaterEntries, after backup: TrustState, _ rebuilding: Rebuilding, dataKey: SecretBytes) throws {
        let revocations = LaterRevocations(later, after: backup, now: WallClock.nowSeconds())
        lostCounts = revocations.lostCounts
        var state: TrustState = backup
        for entry in rebuilding.entries where entry.kind == .command {
            try Rebuilding.check(state.apply(try Command(decoding: entry.payload), at: entry.index).outcome)
        }
        for change in revocations.changes {
            let trace: IssuanceTrace? = (change as? RotateAPIKey).flatMap { revocations.rotationTraces[$0.hash] }
            if append(change, trace: trace, to: &state, in: rebuilding.term) {
                counts[change.kind.name, default: 0] += 1
            }
        }
        // The successor of a retired key is not in the backup. Without a new key, the cluster could not issue tokens.
        let custody = KeyCustody(dataKey: dataKey, clusterID: backup.cluster?.id ?? "")
        _ = try custody.follow(backup, as: MemberID(high: 0, low: 0), nil)
        for algorithm in revocations.signingAlgorithms
        where !state.signingKeys.values.contains(where: { $0.algorithm == algorithm && $0.state == .active }) {
            let key: JWSSigningKey = try JWSSigningKey.generate(algorithm.jws)
            let replacement = NewSigningKey(
                kid: key.keyID, algorithm: algorithm, publicKey: key.verificationKey.publicKey?.spki,
                sealedPrivateKey: try custody.seal(key.secret(), for: .signingKey(kid: key.keyID)), start: .active)
            _ = append(replacement, to: &state, in: rebuilding.term)
        }
    }

    /// Returns false, and adds no entry, if the state rejects the change.
    private mutating func append(
        _ change: any Change, trace: IssuanceTrace? = nil, to state: inout TrustState, in term: Term
    ) -> Bool {
        guard change.isKnown(at: state.featureLevel) else {
            fail(change, "the backup's feature level does not support it")
            return false
        }
        let last: LogIndex = state.lastCommandIndex
        var actor: TrustStore.Actor = Rebuilding.operatorOfMachine
        if let trace { actor.trace = trace }
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: last, actor: actor, change: change)
        let command = Command(proposal, stampedAtMilliseconds: WallClock.nowMilliseconds())
        let transition: Transition = state.applying(command, at: last.next)
        if case .refused(let refusal) = transition.outcome {
            // A CA above a revoked CA may still accept the revoked CA's clients.
            let revokesName: Bool = (change as? RemoveAuthority)?.name != nil
            if revokesName || !Self.unknownTargets.contains(refusal.code) { fail(change, refusal.message) }
            return false
        }
        state = transition.state
        entries.append(Entry(index: last.next, term: term, kind: .command, payload: command.encode()))
        return true
    }

    private mutating func fail(_ change: any Change, _ reason: String) {
        failures.append("\(change.kind.name) \(JSON.object(change.summary).encodedString): \(reason)")
    }
}
