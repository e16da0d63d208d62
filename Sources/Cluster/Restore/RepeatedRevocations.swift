import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// Repeats later revocations in a restored cluster for `--audit-export`, which never grants access.
package struct RepeatedRevocations: Sendable {
    /// How many changes of each kind were repeated.
    package private(set) var counts: [String: Int] = [:]
    /// How many later changes of each kind were not repeated, because they are not revocations or removals.
    package let lostCounts: [String: Int]
    /// The revocations and removals that the restored state rejected, each with the reason.
    package private(set) var failures: [String] = []

    /// The target was created after the backup or has ended, so the restored cluster does not trust it.
    private static let unknownTargets: Set<RefusalCode> = [
        .namedTokenUnknown, .clientUnknown, .issuerUnknown, .issuerRuleUnknown, .signingKeyUnknown, .authorityUnknown,
        .apiKeyUnknown, .apiKeyEnded, .joinTokenUnknown,
    ]

    init(_ later: LaterEntries, after backup: TrustState, in rebuilding: inout Rebuilding, custody: KeyCustody) throws {
        let revocations = try LaterRevocations(later, after: backup, now: WallClock.nowSeconds())
        if let omitted = revocations.omittedRestrictions.first {
            throw StartError.cannotReplay(
                "--audit-export cannot repeat entry \(omitted.index), which took access away (\(omitted.summary)); "
                    + "nothing was restored; pass the export with --replay instead")
        }
        lostCounts = revocations.lostCounts
        for change in revocations.changes {
            // Below this level, the removal of a renewed CA's old certificate would delete the CA's CRL.
            if change is RemoveAuthority, !change.isKnown(at: rebuilding.state.featureLevel) {
                _ = rebuilding.attempt(RaiseFeatureLevel(change.featureLevel))
            }
            let trace: IssuanceTrace? = (change as? RotateAPIKey).flatMap { revocations.rotationTraces[$0.hash] }
            guard let refusal = rebuilding.attempt(change, trace: trace) else {
                counts[change.kind.name, default: 0] += 1
                continue
            }
            if !Self.isHarmless(refusal, of: change) {
                failures.append("\(change.kind.name) \(JSON.object(change.summary).encodedString): \(refusal.message)")
            }
        }
        // The successor of a retired key is not in the backup. Without a new key, the cluster could not issue tokens.
        try RestoredSecrets.createMissingKeys(like: revocations.latest, with: custody, in: &rebuilding)
    }

    /// Returns true if the restored cluster does not trust the change's target, although it rejected the change.
    private static func isHarmless(_ refusal: CommandRefusal, of change: any Change) -> Bool {
        // A removal has a `name` only if it also revokes the CA.
        // A CA above a revoked CA may still accept the revoked CA's clients.
        if let removal = change as? RemoveAuthority, removal.name != nil { return false }
        return unknownTargets.contains(refusal.code)
    }
}
