package import TrustStore

/// A new state, from which the driver builds the next view.
package struct StateUpdate: Sendable {
    package enum Source: Sendable {
        /// Entries were applied. The driver must store `changes`.
        case entries(changes: [StateChange], collections: Set<StateCollection>)
        /// A snapshot was installed, so any part of the state may differ. It is already on disk.
        case snapshot
    }

    package let state: TrustState
    package let applied: AppliedPosition
    package let source: Source
    /// True until this member has been up to date for the first time since it started.
    package let isCatchingUp: Bool
}
