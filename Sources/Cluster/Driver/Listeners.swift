/// The handlers that the driver notifies. Any thread may set a handler. The cluster loop calls it, so it must be quick.
struct Listeners: Sendable {
    /// Receives applied changes once this member's view includes them.
    let applied = HandlerBox<AppliedChanges>()
    let clusterEvent = HandlerBox<ClusterEvent>()
    let serverIdentity = HandlerBox<TLSServerIdentity>()
    /// Receives the fingerprints of client certificates once no view of this member trusts them any longer.
    let distrusted = HandlerBox<Set<String>>()
    /// Receives the reason why this member stopped participating in replication.
    let halted = HandlerBox<String>()
}
