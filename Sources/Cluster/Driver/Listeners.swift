/// The handlers that the driver notifies. Any thread may set a handler. The cluster loop calls it, so it must be quick.
struct Listeners: Sendable {
    /// What is applied, once this member's view has it.
    let applied = HandlerBox<AppliedChanges>()
    let clusterEvent = HandlerBox<ClusterEvent>()
    let serverIdentity = HandlerBox<TLSServerIdentity>()
    /// The fingerprints of client certificates that are trusted no more, once no view of this member trusts them.
    let distrusted = HandlerBox<Set<String>>()
    /// Why this member left the log.
    let halted = HandlerBox<String>()
}
