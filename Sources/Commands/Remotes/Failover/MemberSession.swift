import Bodies
import EventLoop
import HTTP
import HTTPTypes
import Synchronization

/// What one command remembers between its requests to a remote. It stays with one member while that member is healthy.
final class MemberSession: Sendable {
    private struct State {
        var current: (address: String, health: MemberHealth)?
        /// Nil if the current member must be probed before its next request.
        var respondedAt: MonotonicInstant?
        var lastChange: (address: String, index: Int)?
    }

    /// After a longer pause, as at a prompt, the member is probed again.
    private static let pauseMax: Duration = .seconds(1)
    private static let all: Mutex<[String: MemberSession]> = Mutex([:])

    private let state: Mutex<State> = Mutex(State())

    /// A command may connect several times with the same options.
    static func shared(_ key: String) -> MemberSession {
        all.withLock { sessions in
            let session: MemberSession = sessions[key] ?? MemberSession()
            sessions[key] = session
            return session
        }
    }

    var address: String? { state.withLock { $0.current?.address } }

    /// Moves the current member to the front.
    func ordered(_ members: [MemberEndpoint]) -> [MemberEndpoint] {
        let address: String? = address
        return members.filter { $0.address == address } + members.filter { $0.address != address }
    }

    /// The current member, if it needs no new probe.
    func recent(among members: [MemberEndpoint]) -> MemberSearch.Found? {
        state.withLock { state in
            guard let current = state.current, let time = state.respondedAt, .now() - time < Self.pauseMax,
                let member: MemberEndpoint = members.first(where: { $0.address == current.address })
            else { return nil }
            return MemberSearch.Found(member: member, health: current.health)
        }
    }

    func note(_ result: MemberResult, of request: ClientRequest, at found: MemberSearch.Found) {
        let response: ClientResponse? = try? result.get()
        let isSuccess: Bool = response?.status.kind == .successful
        state.withLock { state in
            state.current = (found.member.address, found.health)
            state.respondedAt = isSuccess && found.health.standing == .healthy ? .now() : nil
            guard isSuccess, request.method != .get, let index: Int = response?.number(in: "Credence-Index") else {
                return
            }
            state.lastChange = (found.member.address, index)
        }
    }

    /// The index that another member must have applied, so that the command reads its own changes.
    func minimumIndex(at address: String) -> Int? {
        state.withLock { $0.lastChange?.address == address ? nil : $0.lastChange?.index }
    }
}
