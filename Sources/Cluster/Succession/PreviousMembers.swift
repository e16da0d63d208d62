import EventLoop
import HashTreeCollections
import Logging
import Raft
import Synchronization
import TrustStore

/// A running member of a cluster that this cluster has succeeded.
package struct PreviousMember: Equatable, Sendable {
    package let name: String
    /// False if it may still accept tokens.
    package let isSuperseded: Bool
    /// True for a verifier that has revocations which this cluster lacks.
    package let hasLostRevocations: Bool
    /// A verifier follows automatically, unless another property says why it cannot.
    package var isVerifier: Bool = false
    /// True for a verifier that cannot join this cluster without an operator.
    package var needsNewToken: Bool = false
    /// True for a verifier whose version does not support this cluster's feature level.
    package var needsUpgrade: Bool = false

    package init(name: String, isSuperseded: Bool, hasLostRevocations: Bool = false) {
        self.hasLostRevocations = hasLostRevocations
        self.name = name
        self.isSuperseded = isSuperseded
    }
}

/// The previous members that have recently contacted this member. Any thread may use it.
final class PreviousMembers: Sendable {
    static let countMax: Int = 64
    /// This is longer than the interval at which a replica of the largest cluster sends its requests.
    static let lifetime: Duration = .seconds(180)
    /// Connections that a member opened before it stopped can arrive for this long after its report that it has stopped.
    static let lateContactMax: Duration = .seconds(5)

    private struct Contact {
        let member: PreviousMember
        let at: MonotonicInstant
        /// The length of this cluster's log at that time.
        let index: LogIndex

        func isRecent(now: MonotonicInstant) -> Bool { now - at < PreviousMembers.lifetime }

        /// Returns true if a member with the same name has joined since this contact.
        func isReplaced(in state: TrustState) -> Bool {
            state.members.values.contains { $0.name == member.name && $0.joinedIndex > index }
        }
    }

    private let contacts = Mutex<[MemberID: Contact]>([:])

    /// Records a contact, and logs it if it is the first one or the member's state has changed.
    func note(_ member: PreviousMember, id: MemberID, index: LogIndex, now: MonotonicInstant, logger: Logger) {
        let isNew: Bool = contacts.withLock { contacts in
            contacts = contacts.filter { $0.value.isRecent(now: now) }
            let last: Contact? = contacts[id]
            if let last {
                let hasJustStopped = last.member.isSuperseded && now - last.at < Self.lateContactMax
                if hasJustStopped, !member.isSuperseded { return false }
            } else if contacts.count >= Self.countMax {
                return false
            }
            contacts[id] = Contact(member: member, at: now, index: index)
            return last?.member != member
        }
        guard isNew else { return }
        logger.warning(
            "a member from before the restore or recovery is running; run `credence doctor` for advice",
            metadata: ["member": "\(member.name)", "stopped_verifying": "\(member.isSuperseded)"])
    }

    /// Returns the members sorted by name. A member is left out once a new member with its name has joined.
    func recent(in state: TrustState, now: MonotonicInstant) -> [PreviousMember] {
        let all: [Contact] = contacts.withLock { Array($0.values) }
        let current: [Contact] = all.filter { $0.isRecent(now: now) && !$0.isReplaced(in: state) }
        return current.map(\.member).sorted { $0.name < $1.name }
    }
}
