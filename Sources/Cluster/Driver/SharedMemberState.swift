import EventLoop
import Logging
import Synchronization
import Tokens

/// The parts of a running member that any thread may use. The cluster loop writes the mutable ones.
final class SharedMemberState: Sendable {
    let loop: EventLoop
    let identity: MemberIdentity
    let logger: Logger
    /// Why this member cannot load the cluster's server certificate.
    let serverCertificateProblem: Mutex<String?> = Mutex(nil)
    /// The peers from the join response.
    let bootstrapPeers: [Peer]
    /// The addresses from `--peer`, at which any member may be listening.
    let seedAddresses: [String]
    /// See `MemberOptions`.
    let advertisedAddresses: [String]
    let announcesAddresses: Bool
    let serviceAddresses: [String]
    /// True if the data directory was restored with `--test-copy`.
    let isTestCopy: Bool
    /// The duration of one Raft tick.
    let tick: Duration

    let views: ViewBox
    let time = ClusterTime()
    let listeners = Listeners()
    let peerKeys = PeerKeyFilter()
    let fetchRecords = Fetches.Records()
    let judged = JudgedSource()
    let uses = UseRecorder()
    let previousMembers = PreviousMembers()
    /// See `MemberDurations`.
    let commits = DurationCounts()
    let staleness = DurationCounts()
    /// This has a lock because request loops read it for readiness checks.
    private let currentLifecycle = Mutex(Lifecycle())
    private let isAwaitingInbound = Atomic<Bool>(false)

    init(
        loop: EventLoop, identity: MemberIdentity, logger: Logger, bootstrapPeers: [Peer], options: MemberOptions,
        view: MemberView, isTestCopy: Bool
    ) {
        self.loop = loop
        self.identity = identity
        self.logger = logger
        self.bootstrapPeers = bootstrapPeers
        seedAddresses = options.peers
        advertisedAddresses = options.advertise
        announcesAddresses = options.announcesAddresses
        serviceAddresses = options.serviceAddresses
        self.isTestCopy = isTestCopy
        tick = options.timing.tick
        views = ViewBox(view)
    }

    var view: MemberView { views.view }

    /// See `InboundWait`.
    var awaitsInboundConnections: Bool {
        get { isAwaitingInbound.load(ordering: .relaxed) }
        set { isAwaitingInbound.store(newValue, ordering: .relaxed) }
    }

    var lifecycle: Lifecycle {
        get { currentLifecycle.withLock { $0 } }
        set { currentLifecycle.withLock { $0 = newValue } }
    }
}
