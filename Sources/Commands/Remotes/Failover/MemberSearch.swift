import EventLoop
import HTTP

/// Finds the member of a remote that is best able to serve a request.
struct MemberSearch: Sendable {
    struct Found: Sendable {
        let member: MemberEndpoint
        let health: MemberHealth
    }

    /// How long the first member is asked alone. While it is healthy, the others get no connection.
    private static let headStart: Duration = .milliseconds(500)
    /// How long the others may take once a member has responded that is not healthy.
    private static let grace: Duration = .seconds(1)
    private static let healthyWaitMax: Duration = .seconds(3)
    private static let watchInterval: Duration = .seconds(1)
    /// A member that is only busy still responds to a probe within this time.
    private static let silenceMax: Duration = .seconds(4)

    /// Sends `GET /1.0` to one member.
    let probe: @Sendable (MemberEndpoint, _ timeout: Duration) async -> Result<MemberHealth, HTTPClientError>
    let timeout: Duration

    private enum Event: Sendable {
        case probed(MemberEndpoint, Result<MemberHealth, HTTPClientError>)
        case headStartEnded
        case graceEnded
    }

    /// Returns the first healthy member to respond, or else the best one that responds.
    ///
    /// - Parameter failures: Receives the error of each address that does not respond.
    func best(among members: [MemberEndpoint], failures: inout [String: HTTPClientError]) async -> Found? {
        guard let first: MemberEndpoint = members.first else { return nil }
        return await withTaskGroup(of: Event.self) { group in
            defer { group.cancelAll() }
            group.addTask { .probed(first, await probe(first, timeout)) }
            group.addTask { await Self.event(.headStartEnded, after: Self.headStart) }
            var unasked: ArraySlice<MemberEndpoint> = members.dropFirst()
            var pendingCount: Int = members.count
            var best: Found?
            while pendingCount > 0, let event: Event = await group.next() {
                switch event {
                case .graceEnded: return best
                case .headStartEnded: break
                case .probed(let member, .failure(let error)):
                    pendingCount -= 1
                    failures[member.address] = error
                case .probed(let member, .success(let health)):
                    pendingCount -= 1
                    let found = Found(member: member, health: health)
                    if health.standing == .healthy { return found }
                    // Another cluster is no reason to stop waiting for the right one.
                    if health.standing != .otherCluster {
                        group.addTask { await Self.event(.graceEnded, after: Self.grace) }
                    }
                    if best.map({ health.standing < $0.health.standing }) ?? true { best = found }
                }
                while let member: MemberEndpoint = unasked.popFirst() {
                    group.addTask { .probed(member, await probe(member, timeout)) }
                }
            }
            return best
        }
    }

    /// For a request that another member has failed to serve. It does not wait long for members that are silent.
    func healthy(among members: [MemberEndpoint]) async -> Found? {
        var failures: [String: HTTPClientError] = [:]
        let brief = MemberSearch(probe: probe, timeout: min(timeout, Self.healthyWaitMax))
        let found: Found? = await brief.best(among: members, failures: &failures)
        return found?.health.standing == .healthy ? found : nil
    }

    /// Returns true when `member` has stopped responding while one of `others` is healthy, and false if cancelled.
    ///
    /// A request may take minutes, so its own timeout cannot tell a frozen member from a busy one.
    func awaitSilence(of member: MemberEndpoint, while others: [MemberEndpoint]) async -> Bool {
        while (try? await Task.sleep(for: Self.watchInterval)) != nil {
            switch await probe(member, Self.silenceMax) {
            case .failure(.timedOut), .failure(.unreachable(.connectTimedOut)):
                if await healthy(among: others) != nil { return true }
            default: continue
            }
        }
        return false
    }

    private static func event(_ event: Event, after delay: Duration) async -> Event {
        try? await Task.sleep(for: delay)
        return event
    }
}
