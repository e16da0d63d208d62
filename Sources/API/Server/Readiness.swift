import Cluster
import HTTP
import TrustStore

/// Whether a member should get requests, and otherwise the first reason why not.
enum Readiness: Equatable {
    case ready
    case outOfService(trouble: String)
    case belowFloor, stale, clockUnsure, notReachable

    /// An election is over before a member has failed two checks, because it first has to become stale.
    private static let checkPeriod: Duration = .seconds(2)

    init(of member: Member, in view: MemberView) {
        if let trouble: String = member.troubleAffectingReadiness {
            self = .outOfService(trouble: trouble)
        } else if view.state.cluster != nil, view.state.isBelowFloor {
            self = .belowFloor
        } else if !member.freshness(of: view).vouches {
            self = .stale
        } else if member.time.seconds == nil {
            self = .clockUnsure
        } else if member.awaitsInboundConnections {
            self = .notReachable
        } else {
            self = .ready
        }
    }

    /// A load balancer moves only new connections, so a member that stays unready closes its clients' connections.
    /// Runs until the task is canceled.
    static func shedConnections(of member: Member, from server: HTTPServer) async {
        var wasReady: Bool = true
        while (try? await Task.sleep(for: checkPeriod)) != nil {
            let isReady: Bool = Readiness(of: member, in: member.view) == .ready
            if !isReady, !wasReady { await server.retireTLSConnections(idleFor: checkPeriod) }
            wasReady = isReady
        }
    }
}
