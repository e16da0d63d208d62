import EventLoop
import Logging
import Synchronization
import Tokens

/// The parts of a running member that any thread may use. The cluster loop writes the mutable ones.
final class SharedMemberState: Sendable {
    let loop: EventLoop
    let identity: MemberIdentity
    let logger: Logger
    /// The peers from the join response.
    let bootstrapPeers: [Peer]
    /// The addresses from `--peer`, at which any member may be listening.
    let seedAddresses: [String]
    /// The duration of one Raft tick.
    let tick: Duration

    let views: ViewBox
    let time = ClusterTime()
    let listeners = Listeners()
    let peerKeys = PeerKeyFilter()
    let fetchRecords = Fetches.Records()
    let judged = JudgedSource()
    let uses = UseRecorder()
    /// See `MemberDurations`.
    let commits = DurationCounts()
    let staleness = DurationCounts()
    /// This has a lock because request loops read it for readiness checks.
    private let currentLifecycle = Mutex(Lifecycle())

    init(
        loop: EventLoop, identity: MemberIdentity, logger: Logger, bootstrapPeers: [Peer], options: MemberOptions,
        view: MemberView
    ) {
        self.loop = loop
        self.identity = identity
        self.logger = logger
        self.bootstrapPeers = bootstrapPeers
        seedAddresses = options.peers
        tick = options.timing.tick
        views = ViewBox(view)
    }

    var view: MemberView { views.view }

    var lifecycle: Lifecycle {
        get { currentLifecycle.withLock { $0 } }
        set { currentLifecycle.withLock { $0 = newValue } }
    }
}
