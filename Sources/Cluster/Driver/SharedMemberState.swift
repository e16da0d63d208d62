import EventLoop
import Intake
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
    let hasReportedUnprovenSuccessor: Atomic<Bool> = Atomic(false)
    /// The peers from the join response.
    let bootstrapPeers: [Peer]
    /// The addresses from `--peer`, at which any member may be listening.
    let seedAddresses: [String]
    /// The addresses at which other members and clients reach this member.
    let advertisedAddresses: [String]
    /// False if `advertisedAddresses` is a guess, which must not replace the addresses that the cluster has stored.
    let announcesAddresses: Bool
    /// The addresses from `--service-address`, which lead to any ready member.
    let serviceAddresses: [String]
    /// True if a version before 0.6.0 restored the data directory with `--test-copy`.
    let hasTestCopyFile: Bool
    /// The token in `--join`, if it is one for verifiers.
    let verifierToken: JoinToken?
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
    let keptExports = KeptExports()
    let laterCopy = Mutex<LaterCopyContact?>(nil)
    let harmlessEdits = Mutex(HarmlessEdits())
    /// The time from proposing a change on this member until this member has applied it.
    let commits = DurationCounts()
    /// The age of the state each time it was confirmed to be up to date.
    let staleness = DurationCounts()
    /// True while neither this member nor a quorum of other voters can write.
    let isDiskTroubleShared: Atomic<Bool> = Atomic(false)
    /// The address at which a copy of this member responded when this run started.
    let copyAddress: Mutex<String?> = Mutex(nil)
    let peersInOtherClusters: Mutex<[String]> = Mutex([])
    /// True once another member has connected to this one in this run.
    let hasBeenDialed: Atomic<Bool> = Atomic(false)
    /// This has a lock because request loops read it for readiness checks.
    private let currentLifecycle = Mutex(Lifecycle())
    private let isAwaitingInbound = Atomic<Bool>(false)

    init(
        loop: EventLoop, identity: MemberIdentity, logger: Logger, bootstrapPeers: [Peer], options: MemberOptions,
        view: MemberView, hasTestCopyFile: Bool
    ) {
        self.loop = loop
        self.identity = identity
        self.logger = logger
        self.bootstrapPeers = bootstrapPeers
        seedAddresses = options.peers
        advertisedAddresses = options.advertise
        announcesAddresses = options.announcesAddresses
        serviceAddresses = options.serviceAddresses
        self.hasTestCopyFile = hasTestCopyFile
        verifierToken = options.verifierToken
        tick = options.timing.tick
        views = ViewBox(view)
    }

    var view: MemberView { views.view }

    /// True while this restarted voter is unready because other running voters have not connected to it yet.
    var awaitsInboundConnections: Bool {
        get { isAwaitingInbound.load(ordering: .relaxed) }
        set { isAwaitingInbound.store(newValue, ordering: .relaxed) }
    }

    var lifecycle: Lifecycle {
        get { currentLifecycle.withLock { $0 } }
        set { currentLifecycle.withLock { $0 = newValue } }
    }
}
