package import Instants
package import Raft
package import TrustStore

/// Something that the driver must do for the core.
///
/// The driver performs effects in order. Two orders are safety rules: `publish` precedes the `answer` to a change, and
/// `withdrawFreshness` precedes the `setLifecycle` that makes a quarantine visible.
///
/// The cases are indirect, because every effect would otherwise be as large as a `TrustState`, and as costly to copy.
package indirect enum Effect: Sendable {
    // MARK: What requests see

    /// Stores the changed rows and replaces the view. The new view inherits the freshness of the previous one.
    case publish(StateUpdate)
    /// The current view was up to date at this instant. An earlier instant than the view already has is ignored.
    case confirmFreshness(MonotonicInstant)
    /// The current view counts as never confirmed.
    case withdrawFreshness
    /// The current view counts as stale until the next confirmation, whatever its age is.
    case doubtAge
    /// Cluster time is `offset` milliseconds ahead of the monotonic clock. It may be relied on only if `isKnown`.
    case setClusterTime(offset: Int64?, isKnown: Bool)
    case setLifecycle(Lifecycle)
    /// Whether this member cannot write to its disk, and no quorum of other voters can either.
    case setSharedDiskTrouble(Bool)
    case answer(CallID, CallResult)

    // MARK: Transport

    /// Queues a frame, or drops it if there is no connection. It leaves at the next `flush` or the end of the turn.
    case send(PeerFrame, to: MemberID)
    /// Sends `PeerFrame.proposal`. If the frame is dropped, the driver responds with `Input.forwardFailed`.
    case forward(RequestID, [UInt8], to: MemberID)
    case flush
    case setPeers(PeerSet)
    /// Dials the peers that are due. Those in `preferred` never wait for others.
    case dial(preferred: [MemberID])
    /// A peer may also be reachable at these addresses.
    case addAddresses([String], of: MemberID)
    /// The peer's key was seen at this address.
    case tryAddress(String, of: Peer)
    /// Closes unresponsive connections. The values are the arrival times of the peers' latest reports.
    case checkConnections(lastReports: [MemberID: MonotonicInstant])

    // MARK: Disk

    case persist(StorageOperation)
    case load(LoadRequest)
    case snapshot(SnapshotWork)
    case audit(AuditWork)
    /// Writes `lineage.json`. If that succeeds, the driver responds with `Input.lineageSaved`.
    case saveLineage(LineageRecord)
    /// Scans the files for damage in the background.
    case scrub

    // MARK: Timers

    /// Replaces the repeating timer that produces `Input.tick`.
    case scheduleTicks(first: Duration, period: Duration)
    /// Produces `DeferredWork.proposeBatch` after this delay. Nil cancels the timer.
    case setBatchTimer(Duration?)
    /// Produces `Input.deferred` at the end of the event loop's current turn.
    case later(DeferredWork)

    // MARK: Background work and notifications

    /// Runs one round of the leader's duties.
    case performDuties(DutyInputs)
    /// This member is no longer the leader.
    case stopDuties
    /// A verifier has seen an unknown key of this issuer.
    case refreshIssuerKeys(issuer: String)
    /// This member has halted. The driver closes the connections that it dialed, and notifies the process.
    case halt(String)
    /// This member is up to date for the first time since it started.
    case caughtUp
    case notifyApplied(AppliedChanges)
    case notify(ClusterEvent)
    case log(LogLine)
}

/// A message that the driver writes to the log of the process.
package struct LogLine: Equatable, Sendable {
    package enum Level: Sendable { case debug, info, notice, warning, error, critical }

    package let level: Level
    package let message: String
    package let metadata: [String: String]
}
