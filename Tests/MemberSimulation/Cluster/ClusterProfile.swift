import Raft
import TrustStore

/// The size, the settings and the environment of a simulated cluster. The defaults are those of production.
struct ClusterProfile {
    var voters: Int
    var replicas = 0
    var verifiers = 0
    var ephemeralVerifiers = 0
    /// True if the cluster has stored tokens, and its members report their use every second.
    var reportsUses: Bool = false
    var settings = ClusterSettings()
    var raft = RaftSettings()
    /// The delay of one frame, in microseconds.
    var networkLatency = 100...500
    /// The duration of one write, in microseconds.
    var diskLatency = 200...1_000
    /// Each monotonic clock runs fast or slow by this many parts per million.
    var clockErrorPerMillion = 0
}
