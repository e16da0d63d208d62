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
    /// The number of entries that are replayed on top of the backup or of the surviving member's state.
    package let replayedCount: Int
    /// The replayed changes that add an administrator or a source of trust, and that no MAC authenticates. The operator
    /// must check that they are genuine.
    package internal(set) var grants: [LoggedChange]
    /// The first change that a user made after `--until`.
    package let firstLaterChange: LoggedChange?
    /// The changes after `--until` that took access away.
    package let laterRestrictions: [LoggedChange]
    /// The credentials that work at the last entry, and that the rebuild invalidates.
    package let loss: CredentialLoss
    /// The credentials that were created after `--until`, and that the restored cluster therefore lacks.
    package let dropped: DroppedCredentials
    package let isTestCopy: Bool
    /// The names of the previous members that may still be running.
    package let unconfirmedMembers: [String]
    /// The secrets that are replaced, because they cannot be decrypted or must not be used again.
    package var replacedSecrets: [EncryptedSecret] = []
    /// How many of the replayed entries no MAC covers. Nil for a recovery, which checks none.
    package var unauthenticatedCount: Int?
    /// The hosts for which the server certificate is replaced.
    package var addedServerHosts: [String] = []
    /// What becomes of the revocations that are not replayed. Nil for a recovery.
    package var review: RevocationReview?

    init(_ history: ReplayedHistory, _ rebuilding: Rebuilding) {
        let before: TrustState = history.kept.state
        lastIndex = history.kept.applied.index.rawValue
        changedAt = before.appliedAtMilliseconds / 1_000
        replayedCount = history.keptEntries.count
        grants = history.grants
        firstLaterChange = history.firstLaterChange
        laterRestrictions = history.undone
        // The loss is computed from stored records, so no signature is checked and no secret is needed. It uses the
        // ring only for the parsed client certificates and client CAs. A rebuild adds neither, so the ring of the
        // earlier state serves both states.
        let keys: KeyRing = KeyRing.of(before, unseal: { _ in nil }, unsealImported: { _ in nil })
        loss = CredentialLoss(
            from: TokenView(state: before, keys: keys), to: TokenView(state: rebuilding.state, keys: keys),
            at: WallClock.nowSeconds())
        // The rebuild may have repeated a rotation, whose new secret then works.
        dropped =
            history.laterEntries.isEmpty
            ? DroppedCredentials()
            : DroppedCredentials(in: history.latest, notIn: rebuilding.state, at: WallClock.nowSeconds())
        isTestCopy = rebuilding.state.cluster?.testCopyID != nil
        unconfirmedMembers = rebuilding.state.previousMembers.filter(\.mayBeRunning).map(\.name)
    }
}
