import Crypto
import EventLoop
import HashTreeCollections
import Raft
package import Tokens
package import TrustStore

/// What a restore or a recovery is about to do, for the operator to confirm.
package struct RebuildPlan: Sendable {
    /// The last entry that is kept, and the log's time at that entry in Unix seconds.
    package let lastIndex: UInt64
    package let changedAt: Int64
    package let replayedCount: Int
    /// See `ReplayedHistory`.
    package let grants: [LoggedChange]
    package let undone: [LoggedChange]
    /// The credentials that work at the last entry, and that the rebuild invalidates.
    package let loss: CredentialLoss
    /// The names of the previous members that may still be running.
    package let unconfirmedMembers: [String]
    /// The secrets that are replaced, because they cannot be decrypted or must not be used again.
    package var replacedSecrets: [EncryptedSecret] = []
    package var repeated: RepeatedRevocations?

    init(_ history: ReplayedHistory, _ rebuilding: Rebuilding) {
        let before: TrustState = history.kept.state
        lastIndex = history.kept.applied.index.rawValue
        changedAt = before.appliedAtMilliseconds / 1_000
        replayedCount = history.keptEntries.count
        grants = history.grants
        undone = history.undone
        let keys: KeyRing = KeyRing.of(before, unseal: { _ in nil }, unsealImported: { _ in nil })
        loss = CredentialLoss(
            from: TokenView(state: before, keys: keys), to: TokenView(state: rebuilding.state, keys: keys),
            at: WallClock.nowSeconds())
        unconfirmedMembers = rebuilding.state.previousMembers.filter(\.mayBeRunning).map(\.name)
    }
}
