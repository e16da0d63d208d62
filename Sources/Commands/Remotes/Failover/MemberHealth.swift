import Bodies
import HTTP
import HTTPTypes
import JOSE

/// What a member's response to `GET /1.0` says about its use for a command.
struct MemberHealth: Sendable {
    /// A smaller value is better.
    enum Standing: Comparable {
        case healthy
        /// The member is up to date and rejects the credential. So does a server that only shares the cluster's CA.
        case rejecting
        /// The member has not recently confirmed its state, as in a partition or an election.
        case lagging(ageMilliseconds: Int)
        /// A test copy has the cluster's CA and credentials, but its changes do not reach the cluster.
        case testCopy
    }

    /// Ten heartbeats. A member accepts tokens for longer, but its changes would wait for a leader.
    static let ageMillisecondsMax: Int = 1_000
    /// From this level, every change honors `Idempotency-Key`.
    private static let retryFeatureLevel: Int64 = 7

    let standing: Standing
    /// Nil if the member does not know the caller, or runs a version before 0.8.0.
    let cluster: Body<ClusterSummaryFields>?

    var honorsIdempotencyKey: Bool { cluster.map { $0.featureLevel >= Self.retryFeatureLevel } ?? false }

    /// - Parameter expectsOriginal: True if the remote is known not to be a test copy.
    init(_ response: ClientResponse, hasCredential: Bool, expectsOriginal: Bool) {
        let metadata: JSON? = (try? JSON(response: response.body))?["metadata"]
        let server: Body<ServerFields>? = metadata.flatMap { try? Body(response: $0) }
        let isTrusted: Bool = server?.auth == "trusted"
        // A proxy may remove the header. A member that has never confirmed its state omits it, and trusts no caller.
        let age: Int = response.number(in: "Credence-Age") ?? (isTrusted ? 0 : .max)
        cluster = server?.cluster
        if expectsOriginal, cluster?.testCopy == true {
            standing = .testCopy
        } else if server == nil || age > Self.ageMillisecondsMax {
            standing = .lagging(ageMilliseconds: server == nil ? .max : age)
        } else {
            standing = isTrusted || !hasCredential ? .healthy : .rejecting
        }
    }
}

extension ClientResponse {
    func header(_ name: String) -> String? { HTTPField.Name(name).flatMap { fields[$0] } }

    func number(in name: String) -> Int? { header(name).flatMap { Int($0) } }
}
