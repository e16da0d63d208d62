import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Builds the `ClusterStatus` of one moment. It leaves `certificateExpiresAt` nil, and `Member.status` fills it in.
struct StatusBuilder {
    let context: MemberContext
    let raft: RaftStatus
    let reports: ReportTable
    let clock: ClusterClock
    let freshness: Freshness
    /// The numbers of tokens that this member has accepted and rejected since it started.
    let judged: JudgedTotals
    /// When each member last reported its uses of credentials to a leader, in Unix seconds.
    let useReportedAt: [MemberID: Int64]
    /// The members that were dismissed for their version.
    let unsupported: Set<MemberID>

    func build() -> ClusterStatus {
        let transfers = raft.peers.filter { $0.snapshot != nil }
        let members = context.state.members.values.map { member in
            if member.id == context.id { return ownStatus(member) }
            let transfer = transfers.first { $0.id == member.id }
            return peerStatus(member, snapshot: transfer?.snapshot)
        }
        return ClusterStatus(
            leader: raft.leader, term: raft.term, commitIndex: raft.commitIndex, appliedIndex: context.appliedIndex,
            featureLevel: context.state.featureLevel, haltedReason: context.lifecycle.haltReason,
            quarantine: context.lifecycle.quarantineReason, storageTrouble: context.storageTrouble,
            clusterTimeMilliseconds: clock.now(at: context.now),
            logTimeMilliseconds: context.state.appliedAtMilliseconds,
            isRecovering: raft.isRecovering, snapshot: raft.incomingSnapshot,
            members: members.sorted { $0.name < $1.name })
    }

    private func ownStatus(_ member: MemberRecord) -> MemberStatus {
        MemberStatus(
            id: member.id, name: member.name, role: role(of: member), isLeader: raft.leader == member.id,
            state: .online,
            appliedIndex: context.appliedIndex, snapshot: raft.incomingSnapshot, lag: lag(context.appliedIndex),
            ageMilliseconds: freshness.ageMilliseconds.map { UInt64(clamping: $0) }, version: context.setup.version,
            clockSkewMilliseconds: 0,
            clockErrorMilliseconds: clock.error(ofWall: context.clocks.wallMilliseconds, at: context.now),
            addresses: member.addresses, certificateExpiresAt: nil, lastContactMilliseconds: 0,
            hears: names(reports.linkedMembers(context)), judged: judged, useReportedAt: useReportedAt[member.id],
            trouble: MemberTrouble(context, isRecovering: raft.isRecovering))
    }

    private func peerStatus(_ member: MemberRecord, snapshot: SnapshotProgress?) -> MemberStatus {
        let received = reports.latest(of: member.id)
        let isOnline = received?.isRecent(now: context.now) ?? false
        let connectivity = reports.currentConnectivity(of: member.id, now: context.now)
        return MemberStatus(
            id: member.id, name: member.name, role: role(of: member), isLeader: raft.leader == member.id,
            state: isOnline ? .online : .offline, appliedIndex: received?.report.appliedIndex, snapshot: snapshot,
            lag: received.map { lag($0.report.appliedIndex) }, ageMilliseconds: received.flatMap(currentAge),
            version: received?.report.version,
            clockSkewMilliseconds: received.map { $0.report.wallClockMilliseconds.subtractingSaturating($0.wallClock) },
            clockErrorMilliseconds: received.flatMap {
                clock.error(ofWall: $0.report.wallClockMilliseconds, at: $0.at)
            },
            addresses: member.addresses, certificateExpiresAt: nil,
            lastContactMilliseconds: received.map { (context.now - $0.at).wholeMilliseconds },
            hears: connectivity.map { names($0.hears) }, judged: isOnline ? connectivity?.judged : nil,
            useReportedAt: useReportedAt[member.id], trouble: isOnline ? received?.report.trouble : nil,
            reachedThrough: reports.detour(to: member.id, context).map(context.name(of:)),
            isUnsupported: unsupported.contains(member.id))
    }

    private func role(of member: MemberRecord) -> MemberStatus.Role {
        if context.isVoter(member.id) { return .voter }
        return member.isVerifier ? .verifier : .replica
    }

    private func lag(_ applied: LogIndex) -> UInt64 {
        raft.commitIndex.rawValue - min(applied, raft.commitIndex).rawValue
    }

    private func names(_ members: [MemberID]) -> [String] {
        members.compactMap { context.state.members[$0]?.name }.sorted()
    }

    /// Returns the reported age of a peer's state plus the time since the report.
    private func currentAge(_ received: ReceivedReport) -> UInt64? {
        guard let age = received.report.ageMilliseconds else { return nil }
        let (sum, overflow) = age.addingReportingOverflow((context.now - received.at).wholeMilliseconds)
        return overflow ? .max : sum
    }
}
