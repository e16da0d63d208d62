/// Counts the situations in which the invariants are at risk. An invariant proves nothing about a situation that never
/// occurs, so a campaign fails if any count is too low.
struct Coverage: Sendable {
    enum Situation: Int, CaseIterable {
        case everywhereWithAllApplied
        case everywhereWithStaleMember
        /// A member still lacked the revocation, so only its staleness made it reject the token.
        case everywhereWithUninformedMember
        /// A member was stale before the revocation, so the response did not wait for the staleness bound.
        case everywhereWithoutWaitingForStaleMember
        case everywhereWithRemovedMember
        case everywhereThroughReplica
        case everywhereUncertain
        case acceptedWithinBound
        case changeFailedWithNoLeader
        case changeFailedAsBusy
        case unknownOutcomeTookEffect
        case changeOfferedAgain
        case changeTookDetour
        case barrierAnswered
        case callCancelled
        case leadershipTransferred
        case freshMemberQuarantined
        case quarantineEnded
        case freshMemberHalted
        case removedMemberFenced
        case verifierSentHigherTerm
        case verifierLostAppliedEntries
        case memberJoined
        case runningVerifierForgotten
        case votersChanged
        case recoveredAfterAllButOneMoved
        case snapshotInstalled
        case diskFilled
        case useRecorded
    }

    private var counts = [Int](repeating: 0, count: Situation.allCases.count)

    subscript(situation: Situation) -> Int { counts[situation.rawValue] }

    mutating func note(_ situation: Situation) { counts[situation.rawValue] += 1 }

    mutating func add(_ other: Coverage) { counts = zip(counts, other.counts).map(+) }
}
