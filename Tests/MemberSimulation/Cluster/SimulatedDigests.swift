import MemberCore
import Raft
import Synchronization
import TrustStore

/// Replaces SHA-256 with a cheaper hash, and can make one member diverge from the others.
final class SimulatedDigests: DigestFunction {
    static let initial = AppliedDigest(
        chain: StableHash().bytes(count: AppliedDigest.hashBytes),
        effects: StableHash().bytes(count: AppliedDigest.hashBytes))

    private let divergesNext = Atomic(false)

    /// Makes the next entry appear to have different effects on this member.
    func diverge() { divergesNext.store(true, ordering: .relaxed) }

    func digest(after previous: AppliedDigest, entry: Entry, changes: [StateChange]) -> AppliedDigest {
        var chain = StableHash()
        var effects = StableHash()
        chain.mix(bytes: previous.chain.prefix(8))
        chain.mix(entry.term.rawValue)
        chain.mix(bytes: entry.payload)
        effects.mix(bytes: previous.effects.prefix(8))
        effects.mix(entry.index.rawValue)
        for change in changes { effects.mix(bytes: change.value ?? []) }
        if divergesNext.exchange(false, ordering: .relaxed) { effects.mix(1) }
        return AppliedDigest(
            chain: chain.bytes(count: AppliedDigest.hashBytes), effects: effects.bytes(count: AppliedDigest.hashBytes))
    }
}
