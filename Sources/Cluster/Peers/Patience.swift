/// How many times as long a member waits before it tries again or elsewhere, since there are many. A pure value.
///
/// When one replica finds the voters slow or gone, mostly all do. If they gave up as soon as a few may, the voters
/// would spend all their time on handshakes that were given up, and never elect a leader.
struct Patience: Equatable {
    /// In small clusters, and between voters.
    static let usual = Patience(amongMembers: 1)
    /// Any number of replicas cause less than twice the work of so many with the usual one.
    private static let membersPerStep = 50

    let factor: Int

    init(amongMembers count: Int) { factor = max(1, count / Self.membersPerStep) }

    func stretch(_ time: Duration) -> Duration { time * factor }
}
