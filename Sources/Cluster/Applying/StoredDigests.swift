import Raft
import Storage
import TrustStore

/// Computes the two SHA-256 chains that are stored in `state.db` and compared between members. `chain` covers the log
/// entries, and `effects` covers the rows that applying them changed.
struct StoredDigests: DigestFunction {
    func digest(after previous: AppliedDigest, entry: Entry, changes: [StateChange]) -> AppliedDigest {
        AppliedDigest(
            chain: LogChain.link(entry, after: previous.chain),
            effects: EffectsDigest.link(changes, at: entry.index, after: previous.effects))
    }
}

extension AppliedPosition {
    init(_ point: AppliedPoint) {
        self.init(
            position: point.position, digest: AppliedDigest(chain: point.chain, effects: point.effects),
            configuration: point.configuration)
    }
}

extension AppliedPoint {
    init(_ applied: AppliedPosition) {
        self.init(
            position: applied.position, chain: applied.digest.chain, configuration: applied.configuration,
            effects: applied.digest.effects)
    }
}
