/// The faults and operator actions that a random run can contain.
enum Fault: CaseIterable {
    case isolate
    case split
    case blockOneDirection
    case breakLinkToLeader
    case resetConnection
    case crash
    case crashLeader
    case powerLoss
    case pause
    case stallDisk
    case fillDisks
    case failDisk
    case stepWallClock
    case move
    case join
    case remove
    case changeRole
    case changeStalenessSettings
    case diverge
    case damageState
    case verifierSendsHigherTerm
    /// A member is partitioned just after it has confirmed its freshness, and a token is revoked at the same moment.
    /// The member then accepts that token for as long as any member can.
    case isolateFreshMember
    /// A member is partitioned and removed, and a token is revoked as soon as the removal is applied.
    case removeIsolatedMember
    /// The leader crashes while a burst of changes is in transit, so that its successor is offered them again.
    case crashLeaderDuringBurst
    /// A verifier's disk stalls or fills, a token is revoked everywhere, and the verifier then loses power.
    case cutPowerOfStalledVerifier
}
