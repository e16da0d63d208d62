import MemberCore
import Raft
import TrustStore

/// Sends calls to members, and holds each call until its member answers it.
final class CallTable {
    struct OpenCall {
        let call: MemberCall
        unowned let process: MemberProcess
        /// The highest index that had been acknowledged to any caller when this call began.
        let acknowledgedBefore: LogIndex
        fileprivate let completion: (CallResult) -> Void
    }

    private unowned let cluster: SimulatedCluster
    private var open: [CallID: OpenCall] = [:]
    private var lastID: UInt64 = 0

    init(of cluster: SimulatedCluster) { self.cluster = cluster }

    /// The calls that wait on a live process, oldest first. A crash disconnects the callers of its process.
    var unanswered: [OpenCall] { open.sorted { $0.key < $1.key }.map(\.value).filter(\.process.isAlive) }

    @discardableResult func begin(
        _ call: MemberCall, on process: MemberProcess, then completion: @escaping (CallResult) -> Void = { _ in }
    ) -> CallID {
        lastID += 1
        let id = CallID(lastID)
        open[id] = OpenCall(
            call: call, process: process, acknowledgedBefore: cluster.checker.acknowledgedIndex, completion: completion)
        process.deliver(.call(id, call))
        return id
    }

    func propose(
        _ change: any Change, on process: MemberProcess, timeout: Duration = .seconds(5),
        then completion: @escaping (CallResult) -> Void = { _ in }
    ) {
        let proposal = TrustStore.Proposal(
            requestID: cluster.makeRequestID(), proposedAfter: process.view.index, actor: .system, change: change)
        cluster.checker.proposed(proposal.requestID, on: process)
        begin(.propose(try! EncodedProposal(proposal), timeout: timeout), on: process, then: completion)
    }

    func answer(_ id: CallID, with result: CallResult, on process: MemberProcess) {
        guard let call = open.removeValue(forKey: id), call.process === process else {
            return cluster.checker.fail(
                .answeredOnce, "\(process.machine.name) answers call \(id.rawValue), which is not waiting")
        }
        cluster.checker.answered(call, with: result)
        call.completion(result)
    }
}
