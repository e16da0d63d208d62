import Bodies
import Cluster
import JOSE
import Raft

extension ClusterStatus {
    /// What `GET /1.0/cluster/status` answers with. Unknown is null, never zero.
    func json(haltCause: HaltCause?) -> JSON {
        Body<ClusterStatusFields> {
            $0.leader = members.first { $0.id == leader }?.name
            $0.term = Int64(clamping: term.rawValue)
            $0.commitIndex = Int64(clamping: commitIndex.rawValue)
            $0.appliedIndex = Int64(clamping: appliedIndex.rawValue)
            $0.featureLevel = featureLevel
            $0.halted = haltedReason
            $0.outOfService = quarantine
            $0.time = clusterTimeMilliseconds.map { $0 / 1_000 }
            $0.logAheadMs = clusterTimeMilliseconds.map { max(0, logTimeMilliseconds - $0) }
            $0.recovering = isRecovering
            $0.snapshot = snapshot?.body
            $0.storageTrouble = storageTrouble
            $0.members = members.map(\.body)
            $0.haltCause = haltCause?.rawValue
        }.json
    }
}

extension SnapshotProgress {
    fileprivate var body: Body<SnapshotProgressFields> {
        Body {
            $0.index = Int64(clamping: index.rawValue)
            $0.bytes = Int64(clamping: bytesDone)
            $0.bytesTotal = Int64(clamping: bytesTotal)
        }
    }
}

extension MemberStatus {
    var body: Body<MemberStatusFields> {
        func number(_ value: UInt64?) -> Int64? { value.map { Int64(clamping: $0) } }
        return Body {
            $0.name = name
            $0.id = id.description
            $0.role = role.rawValue
            $0.leader = isLeader
            $0.state = state.rawValue
            $0.snapshot = snapshot?.body
            $0.matchIndex = number(appliedIndex?.rawValue)
            $0.lag = number(lag)
            $0.ageMs = number(ageMilliseconds)
            $0.version = version
            $0.clockSkewMs = clockSkewMilliseconds
            $0.clockErrorMs = clockErrorMilliseconds
            $0.addresses = addresses
            $0.certificateExpiresAt = certificateExpiresAt
            $0.lastContactMs = number(lastContactMilliseconds)
            $0.hears = hears
            $0.acceptedTotal = number(judged?.accepted)
            $0.refusedTotal = number(judged?.refused)
            $0.useReportedAt = useReportedAt
            $0.trouble = trouble?.name
            if trouble == .stalledDisk { $0.diskStalled = true }
            $0.reachedThrough = reachedThrough
            if isUnsupported { $0.unsupported = true }
        }
    }
}

extension MemberTrouble {
    fileprivate var name: String? {
        switch self {
        case .storage: "storage"
        case .recovering: "recovering"
        case .outOfService: "out_of_service"
        case .slowDisk, .stalledDisk: "slow_disk"
        case .stopping: nil
        }
    }
}
