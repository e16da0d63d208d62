import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Copies the audit log entries that a snapshot skipped from the other voters and replicas.
///
/// Members announce their gaps to each other. A member fills a gap from its end, so that each page can be verified against
/// a hash that it already has. The entries are never applied, and only one page is in transit, so Raft does not wait for the copy.
/// A verifier announces nothing, and copies only its `VerifierAuditRange`.
struct AuditBackfill {
    /// The number of pages that a member reads for its peers at one time.
    static let readersMax: Int = 2
    static let responseTimeout: Duration = .seconds(10)
    static let delayAfterUnavailable: Duration = .seconds(1)
    static let delayAfterFailure: Duration = .seconds(60)
    /// Announcements are repeated, because any frame can be lost.
    static let announcementPeriod: Duration = .seconds(30)

    private enum Transfer {
        case idle
        case requested(from: MemberID, deadline: MonotonicInstant)
        case storing(from: MemberID)
    }

    /// Nil until the disk has reported them.
    private var ownGaps: AuditGaps?
    /// The gaps to fill. They omit the entries that this member's retention would delete.
    private var wanted: AuditGaps = .none
    /// The ranges of entries that each peer lacks, as it last announced them.
    private var peerGaps: [MemberID: AuditGaps] = [:]
    /// The peers to which the current gaps were sent.
    private var informed: Set<MemberID> = []
    private var announcements: Throttle = Throttle(announcementPeriod)
    private var transfer: Transfer = .idle
    /// When each peer that failed to deliver a page may be asked again.
    private var retryAt: [MemberID: MonotonicInstant] = [:]
    private var unavailableDelay: Duration = delayAfterUnavailable
    /// The peers for which the disk is reading a page.
    private var readers: Set<MemberID> = []

    /// Call this a few times per second while this member is up to date. Each call requests at most one page.
    mutating func tick(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) {
        guard let ownGaps else { return }
        if announcements.admits(context.now) { informed = [] }
        let peers: [MemberID] = Self.participants(reports, context)
        for peer in peers where !informed.contains(peer) && !context.setup.isVerifier {
            informed.insert(peer)
            effects.send(.audit(.gaps(ownGaps)), to: peer)
        }
        switch transfer {
        case .idle: requestPage(among: peers, context, &effects)
        case .requested(let peer, let deadline) where deadline <= context.now:
            endTransfer(avoiding: peer, until: context.now + Self.responseTimeout)
        case .requested, .storing: break
        }
    }

    /// The peer may have restarted, and forgotten this member's gaps.
    mutating func greeted(_ peer: MemberID) { informed.remove(peer) }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) {
        peerGaps = peerGaps.filter { peers.contains($0.key) }
        retryAt = retryAt.filter { peers.contains($0.key) }
    }

    mutating func received(
        _ message: AuditMessage, from peer: MemberID, _ context: MemberContext, _ effects: inout Effects
    ) {
        switch message {
        case .gaps(let gaps): peerGaps[peer] = gaps
        case .request(let range):
            let isBusy: Bool = readers.count >= Self.readersMax || readers.contains(peer)
            guard !isBusy, Self.isDiskHealthy(context), Self.mayRead(range, peer, context) else {
                return effects.send(.audit(.unavailable), to: peer)
            }
            readers.insert(peer)
            effects.append(.audit(.read(range, for: peer)))
        case .page(let page):
            guard case .requested(peer, _) = transfer else { return }
            transfer = .storing(from: peer)
            effects.append(.audit(.store(page)))
        case .unavailable:
            guard case .requested(peer, _) = transfer else { return }
            // A verifier does not know the peers' gaps, so it may be asking for entries that no member has.
            if context.setup.isVerifier { unavailableDelay = min(unavailableDelay * 2, Self.delayAfterFailure) }
            endTransfer(avoiding: peer, until: context.now + unavailableDelay)
        }
    }

    mutating func handle(_ event: AuditEvent, _ context: MemberContext, _ effects: inout Effects) {
        switch event {
        case .gapsChanged(let gaps, let wanted):
            ownGaps = gaps
            self.wanted = wanted
            informed = []
        case .read(let page, let peer):
            readers.remove(peer)
            effects.send(.audit(page.map(AuditMessage.page) ?? .unavailable), to: peer)
        case .stored:
            transfer = .idle
            unavailableDelay = Self.delayAfterUnavailable
            if wanted.isEmpty { effects.logNotice("finished copying earlier audit log entries") }
        case .notStored(let reason):
            guard case .storing(let peer) = transfer else { return }
            effects.logWarning(
                "cannot copy earlier audit log entries", ["from": context.name(of: peer), "reason": reason])
            endTransfer(avoiding: peer, until: context.now + Self.delayAfterFailure)
        }
    }

    /// Returns nil if the remaining voters and replicas have all of the member's entries. Offline members may never return,
    /// so their copies do not count.
    func loss(byRemoving member: MemberID, _ reports: ReportTable, _ context: MemberContext) -> AuditLoss? {
        guard !context.isVerifier(member), !context.setup.isVerifier else { return nil }
        let others: [MemberRecord] = context.state.members.values.filter { $0.id != member && !$0.isVerifier }
        // The last voter cannot be removed.
        guard !others.isEmpty else { return nil }
        var gapsByMember: [MemberID: AuditGaps] = peerGaps
        gapsByMember[context.id] = ownGaps
        func isOnline(_ id: MemberID) -> Bool { id == context.id || reports.isReachable(id, now: context.now) }
        let applied: LogIndex = reports.latest(of: member)?.report.appliedIndex ?? context.appliedIndex
        // Start with the entries that the member has, and keep those that every remaining member lacks.
        var lost = AuditGaps(through: applied).subtracting(gapsByMember[member] ?? .none)
        var isCertain: Bool = isOnline(member) && gapsByMember[member] != nil
        for other in others where !other.isLeaving {
            if isOnline(other.id), let gaps = gapsByMember[other.id] {
                lost = lost.intersection(gaps)
            } else {
                isCertain = false
            }
        }
        return lost.isEmpty ? nil : AuditLoss(entries: lost, isCertain: isCertain)
    }

    private mutating func requestPage(among peers: [MemberID], _ context: MemberContext, _ effects: inout Effects) {
        guard Self.isDiskHealthy(context) else { return }
        var wanted: AuditGaps = wanted
        if context.setup.isVerifier {
            wanted = wanted.intersection(VerifierAuditRange.of(context.id, in: context.state))
        }
        for range in wanted.ranges.reversed() {
            let sources: [MemberID] = peers.filter { canServe($0, range.upperBound, context) }
            // Every change waits for the leader, so its disk is the last choice.
            guard let source = sources.first(where: { $0 != context.raft.leader }) ?? sources.first else { continue }
            transfer = .requested(from: source, deadline: context.now + Self.responseTimeout)
            return effects.send(.audit(.request(range)), to: source)
        }
    }

    private func canServe(_ peer: MemberID, _ index: LogIndex, _ context: MemberContext) -> Bool {
        guard retryAt[peer, default: context.now] <= context.now else { return false }
        guard let gaps = peerGaps[peer] else { return context.setup.isVerifier }
        return gaps.range(containing: index) == nil
    }

    private static func mayRead(_ range: ClosedRange<LogIndex>, _ peer: MemberID, _ context: MemberContext) -> Bool {
        guard context.isVerifier(peer) else { return true }
        return AuditGaps([range]).subtracting(VerifierAuditRange.of(peer, in: context.state)).isEmpty
    }

    private mutating func endTransfer(avoiding peer: MemberID, until instant: MonotonicInstant) {
        transfer = .idle
        retryAt[peer] = instant
    }

    private static func isDiskHealthy(_ context: MemberContext) -> Bool {
        context.diskPace == .normal && context.storageTrouble == nil
    }

    /// The reachable voters and replicas, sorted by ID.
    private static func participants(_ reports: ReportTable, _ context: MemberContext) -> [MemberID] {
        // A replica reaches only the voters, so its work does not grow with the cluster.
        reports.reachableMembers(context).filter { !context.isVerifier($0) }
    }
}
