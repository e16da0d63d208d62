/// What the cluster knows about the use of one credential.
package struct LastUse: Equatable, Sendable {
    /// Nil if the credential has not been used since `trackedSince`.
    package let day: UTCDay?
    /// The later of the credential's creation and the start of tracking.
    package let trackedSince: UTCDay
    /// The last use of a client's previous secret.
    package var previousSecretDay: UTCDay?

    /// Whether the credential is known to be unused on `start` and later. This is false if tracking began after
    /// `start`, because the cluster cannot know about earlier uses.
    package func isUnused(since start: UTCDay) -> Bool {
        guard trackedSince <= start else { return false }
        if let day, day >= start { return false }
        if let previousSecretDay, previousSecretDay >= start { return false }
        return true
    }
}
