/// The factor by which a replica in a large cluster extends its timeouts and retry intervals.
///
/// When one replica finds the voters slow or unreachable, usually all replicas do. If hundreds of them retried at the
/// usual rate, the voters would spend all their time on abandoned handshakes and never elect a leader.
package struct BackoffFactor: Equatable, Sendable {
    /// The factor in small clusters and between voters.
    package static let usual = BackoffFactor(amongMembers: 1)
    /// Any number of replicas causes less than twice the work of this many replicas with the usual factor.
    private static let membersPerStep = 50

    let factor: Int

    package init(amongMembers count: Int) { factor = max(1, count / Self.membersPerStep) }

    package func stretch(_ time: Duration) -> Duration { time * factor }
}
