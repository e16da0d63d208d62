import Bodies
import HTTP
import HTTPTypes
import JOSE

/// What a member's response to `GET /1.0` says about its use for a command.
///
/// The probe is a linearizable read, so it succeeds only if the member can reach a leader right now.
struct MemberHealth: Sendable {
    /// A smaller value is better.
    enum Standing: Comparable {
        case healthy
        /// The member is up to date and rejects the credential. So does a server that only shares the cluster's CA.
        case rejecting
        /// The member has reached no leader, as in a partition. The age is that of its state.
        case lagging(ageMilliseconds: Int)
        /// The member gets no request. A test copy, or a cluster with the same server certificate, can have an old address.
        case otherCluster
    }

    /// Long enough for an election.
    private static let leaderWait: String = "2s"

    let standing: Standing
    let server: Body<ServerFields>?

    /// Nil if the member does not know the caller.
    var cluster: Body<ClusterSummaryFields>? { server?.cluster }

    /// An idempotency key belongs to a caller.
    var honorsIdempotencyKey: Bool { cluster != nil }

    /// - Parameter hasChoice: False for a remote with one member, which must not wait for a leader to be chosen.
    static func probe(authorization: String?, clusterID: String?, hasChoice: Bool) -> ClientRequest {
        var fields: HTTPFields = [:]
        fields[.cluster] = clusterID
        fields[.authorization] = authorization
        if let name = HTTPField.Name("Credence-Timeout") { fields[name] = leaderWait }
        return ClientRequest(method: .get, target: hasChoice ? "/1.0?consistency=linearizable" : "/1.0", fields: fields)
    }

    static let unprobed: MemberHealth = MemberHealth()

    private init() {
        standing = .healthy
        server = nil
    }

    init(_ response: ClientResponse, hasCredential: Bool, expecting known: KnownCluster?) {
        server = response.server
        let isUnexpected: Bool = server?.cluster.map((known ?? KnownCluster()).differs) ?? false
        if isUnexpected || Remote.code(of: response) == .otherCluster {
            standing = .otherCluster
        } else if response.status != .ok || server == nil {
            standing = .lagging(ageMilliseconds: response.number(in: "Credence-Age") ?? .max)
        } else {
            standing = server?.auth == "trusted" || !hasCredential ? .healthy : .rejecting
        }
    }
}

extension HTTPField.Name {
    // swift-format-ignore: NeverForceUnwrap
    static let cluster: HTTPField.Name = HTTPField.Name(ClusterSummaryFields.headerName)!
}

extension ClientResponse {
    /// For a response to `GET /1.0`.
    var server: Body<ServerFields>? {
        (try? JSON(response: body))?["metadata"].flatMap { try? Body(response: $0) }
    }

    func header(_ name: String) -> String? { HTTPField.Name(name).flatMap { fields[$0] } }

    func number(in name: String) -> Int? { header(name).flatMap { Int($0) } }
}
