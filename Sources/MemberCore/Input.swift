package import Instants
package import Raft
package import TrustStore

/// Everything that can happen to a member.
package enum Input: Sendable {
    /// This must be the first input.
    case start
    /// The member withdraws its freshness, fails all waiting calls and ignores later events.
    case stop
    /// The timer of `Effect.scheduleTicks` has fired. The value counts the tokens that this member has accepted and
    /// rejected, for its reports.
    case tick(JudgedTotals)
    /// The time for `Effect.later` or `Effect.setBatchTimer` has come.
    case deferred(DeferredWork)
    /// Applies committed entries. The driver sends this after it has performed all effects, if
    /// `MemberCore.hasCommittedEntries` is true. Disks and peers then work while the entries are applied.
    case applyCommitted

    // MARK: Callers and duties

    case call(CallID, MemberCall)
    /// The caller has disconnected. Only waits for an index, a read barrier or propagation end early.
    case cancel(CallID)
    /// A leader's duty proposes a change. No caller waits for it, and it is dropped if this member is not the leader.
    case proposeAsLeader(any Change, RequestID)
    /// One part of a long import was committed at this index.
    case importPartCommitted(LogIndex)
    /// This member announces that it will stop, or withdraws one such announcement.
    case stopping(Bool)
    /// The request threads have accepted these credentials on these days.
    case credentialsUsed([UsedCredential: UTCDay])

    // MARK: Transport

    /// Whether there is now a connection on which frames for this peer can leave.
    case connectionChanged(MemberID, isOpen: Bool)
    /// The peer's hello was accepted on a new connection.
    case peerGreeted(MemberID)
    /// `asVerifier` is the value of `MemberCore.isVerifier` when the connection was opened.
    case received(PeerFrame, from: MemberID, asVerifier: Bool)
    /// A peer responded to this member's hello with `PeerFrame.fenced`. This member halts permanently, unless the peer
    /// is a verifier.
    case fenced(String, byVerifier: Bool)
    /// The successor of this member's cluster has proved its identity. The member stops verifying, for this reason.
    case superseded(String)
    /// The frame of an `Effect.forward` certainly did not leave this member.
    case forwardFailed(RequestID, to: MemberID)
    /// A dial found this public key at an address, in place of the expected key.
    case keySeen([UInt8], address: String)

    // MARK: Disk

    /// The disk has completed work that Raft requested.
    case storage(RaftInput)
    /// A snapshot has replaced the log and state on disk. This precedes the `persisted` input of its operation.
    case snapshotInstalled(TrustState, AppliedPosition)
    /// The log cannot be written until `diskRecovered`.
    case diskFull(String)
    case diskRecovered
    /// This process will never write to the disk again.
    case diskFailed(String)
    /// A scrub found damage in the state file.
    case stateDamaged(String)
    /// A record of `Effect.saveLineage` with this counter is durable.
    case lineageSaved(counter: UInt64)
    case audit(AuditEvent)
}

/// Work that the core postpones, so that several events can share it.
package enum DeferredWork: Equatable, Sendable {
    case proposeBatch
    /// Retries everything that waits for a leader or for a connection to it.
    case retry
    case dial
}

/// Both clocks of a machine at one moment.
///
/// The driver reads the clocks after an event has arrived, and never reuses a reading. An earlier reading would be safe
/// for a freshness request, but it would shorten the wait of `wait=everywhere`.
package struct ClockReading: Equatable, Sendable {
    package let monotonic: MonotonicInstant
    /// The wall clock in Unix milliseconds.
    package let wallMilliseconds: Int64

    package init(monotonic: MonotonicInstant, wallMilliseconds: Int64) {
        self.monotonic = monotonic
        self.wallMilliseconds = wallMilliseconds
    }
}
