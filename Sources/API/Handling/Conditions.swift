import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import Raft

/// What a request demands of the view it is answered from, and how long it will wait for it.
struct Conditions: Sendable, Equatable {
    /// `Credence-Min-Index`: the answer must come from this index or a later one.
    var minIndex: LogIndex?
    /// `?consistency=linearizable` on a GET: ask the leader first.
    var isLinearizable = false
    /// `Credence-Timeout`: also how long a write waits for a leader.
    var timeout = Conditions.timeoutDefault
    /// `Credence-Cluster`: only a member of this cluster may serve the request.
    var cluster: String?

    static let timeoutDefault: Duration = .seconds(5)
    static let timeoutMax: Duration = .seconds(60)
    static let none = Conditions()

    private init() {}

    init(_ head: HTTPHead, _ query: QueryParameters) throws(Problem) {
        for name in [HTTPField.Name.credenceMinIndex, .credenceTimeout, .credenceCluster] where head.count(of: name) > 1 {
            throw .badRequest("header \(name.rawName) is given more than once")
        }
        if let text = head.value(of: .credenceMinIndex) {
            guard let index = UInt64(text), text.utf8.first != UInt8(ascii: "+"), index <= LogIndex.max.rawValue else {
                throw .badRequest("header Credence-Min-Index must be a log index (a non-negative integer)")
            }
            minIndex = LogIndex(index)
        }
        if let text = head.value(of: .credenceTimeout) {
            timeout = try Self.parseTimeout(text)
        }
        cluster = head.value(of: .credenceCluster)
        switch try query.value("consistency") {
        case nil, "local": break
        case "linearizable": isLinearizable = head.method == .get || head.method == .head
        default: throw .badRequest("query parameter consistency must be local or linearizable")
        }
    }

    /// Seconds, or with a unit: `5`, `5s`, `250ms`. At most a minute: a waiting request holds memory.
    static func parseTimeout(_ text: String) throws(Problem) -> Duration {
        guard let timeout = Duration(timeout: text) else {
            throw .badRequest("header Credence-Timeout must be seconds (5 or 5s) or milliseconds (250ms)")
        }
        guard timeout <= timeoutMax else { throw .badRequest("header Credence-Timeout must be at most 60 seconds") }
        return timeout
    }

    func requireCluster(of member: Member) throws(Problem) {
        guard let cluster, cluster != member.clusterIdentity else { return }
        throw Problem(.misdirectedRequest, "this member belongs to another cluster or to a test copy, so nothing was changed").with(.otherCluster)
    }

    /// Whether `view` already is what was asked for.
    func areMet(by view: MemberView) -> Bool {
        !isLinearizable && (minIndex.map { view.index >= $0 } ?? true)
    }
}

extension HTTPField.Name {
    static let credenceMinIndex = Self("Credence-Min-Index")!
    static let credenceCluster = Self(ClusterSummaryFields.headerName)!
    static let credenceTimeout = Self("Credence-Timeout")!
    static let credenceScope = Self("Credence-Scope")!
    static let credenceAudience = Self("Credence-Audience")!
    static let requestID = Self("X-Request-Id")!
    static let warning = Self("Warning")!
    static let idempotencyKey = Self("Idempotency-Key")!
    static let secFetchSite = Self("Sec-Fetch-Site")!
}
