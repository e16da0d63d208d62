import Instants
import Raft
import TrustStore

/// A change that somebody on this member waits for. Kept until the entry that carries it is applied
/// here or its time is up, and offered again whenever the leader changes: applying drops repeats.
struct PendingProposal {
    let id: RequestID
    let kind: ChangeKind
    let encoded: EncodedProposal
    let deadline: MonotonicInstant
    private(set) var calls: [CallID]
    /// The leadership it was last offered to.
    private(set) var offeredTo: Leadership?
    private(set) var offeredAt: MonotonicInstant?
    private var offersCount = 0

    struct Leadership: Equatable {
        let leader: MemberID
        let term: Term
    }

    /// Long enough for a slow fsync; short enough that a lost frame costs little. A repeat is harmless.
    static let offerAgainAfter: Duration = .seconds(1)

    init(_ encoded: EncodedProposal, deadline: MonotonicInstant, call: CallID) {
        id = encoded.proposal.requestID
        kind = encoded.proposal.kind
        self.encoded = encoded
        self.deadline = deadline
        calls = [call]
    }

    mutating func add(_ call: CallID) {
        calls.append(call)
    }

    func shouldOffer(to leadership: Leadership, now: MonotonicInstant) -> Bool {
        guard offeredTo == leadership, let offeredAt else { return true }
        return now - offeredAt >= Self.offerAgainAfter
    }

    mutating func offered(to leadership: Leadership, now: MonotonicInstant) {
        offeredTo = leadership
        offeredAt = now
        offersCount += 1
    }

    /// No offer before the present one exists, so that its refusal is the whole story.
    var wasOfferedOnce: Bool { offersCount == 1 }

    /// The leader it was offered to did not take it. It stays unknown what became of earlier offers that nobody answered.
    mutating func rejected() {
        offersCount = max(0, offersCount - 1)
        offeredTo = nil
        offeredAt = nil
    }

    /// What the waiters are told when waiting ends: `error` only if no leader can have taken the change.
    func ending(_ error: ProposeError, storageTrouble: String? = nil) -> ProposeError {
        offersCount > 0 ? .outcomeUnknown(storageTrouble: storageTrouble) : error
    }

    func answer(_ result: CallResult, _ effects: inout Effects) {
        for call in calls { effects.answer(call, result) }
    }
}
