import Bodies
import EventLoop
import HTTP
import HTTPTypes
import Health
import Intake
import JOSE
import Probing
import TLS

/// Connects to each member at its own address, and checks who responds there.
struct MemberQueries: Sendable {
    private static let tokenSeconds: Int64 = 60
    private static let timeout: Duration = .seconds(5)
    private static let concurrentMax: Int = 16

    private typealias Target = (name: String, id: String, address: String)

    private let targets: [Target]
    /// The fingerprint of the server certificate, which all members share. Empty if the caller may not see it.
    private let fingerprint: String

    init(of status: Body<ClusterStatusFields>, _ server: Body<ServerFields>) {
        targets = status.members.compactMap { member in member.addresses.first.map { (member.name, member.id, $0) } }
        fingerprint = server.environment?.certificateFingerprint ?? ""
    }

    /// If the caller may create a token with the read scope, this also gets the status of each member.
    func run(as caller: Remote) async -> [DirectQuery] {
        var queries: [DirectQuery] = []
        var mayCreateToken: Bool = !fingerprint.isEmpty
        for start in stride(from: 0, to: targets.count, by: Self.concurrentMax) {
            // Each group gets a new token, because unreachable members may have used up the lifetime of the last one.
            let token: String? = mayCreateToken ? try? await Self.createToken(as: caller) : nil
            mayCreateToken = token != nil
            let tasks: [Task<DirectQuery, Never>] = targets[start...].prefix(Self.concurrentMax).map { target in
                Task { DirectQuery(name: target.name, result: await query(target, token: token)) }
            }
            for task in tasks { queries.append(await task.value) }
        }
        return queries
    }

    /// Returns why a client cannot use the member at its address, or nil if it can.
    func readiness(of name: String) async -> String? {
        guard let target: Target = targets.first(where: { $0.name == name }) else { return "it has no address" }
        do throws(CommandFailure) {
            return try await remote(target, token: nil).unreadiness(timeout: Self.timeout)?.reason
        } catch {
            return error.message
        }
    }

    private static func createToken(as caller: Remote) async throws(CommandFailure) -> String {
        // Members of version 0.8.0 do not know the short spelling of this audience.
        let issuer: String = try await caller.get(ConfigCommand.path)["issuer"]?.stringValue ?? ""
        let request = Body<NewTokenFields> {
            $0.subject = "doctor"
            $0.audience = [issuer]
            $0.scopes = ["read"]
            $0.expiresIn = tokenSeconds
        }
        return try await caller.post("/1.0/tokens", request.object).decoded(as: IssuedTokenFields.self).token
    }

    private func query(_ target: Target, token: String?) async -> DirectQuery.Result {
        do throws(CommandFailure) {
            let responder: Responder = try await responder(at: target)
            switch responder {
            case .member(target.name): break
            case .member(let name): return .otherResponder("\(name) responds at its address \(target.address)")
            case .stranger:
                return .otherResponder("a server outside this cluster responds at its address \(target.address)")
            }
            guard let token else { return .identified }
            return .status(
                try await remote(target, token: token).call(
                    .get, "/1.0/cluster/status", body: nil, timeout: Self.timeout))
        } catch {
            return token == nil ? .inconclusive(reason: error.message) : .failed(reason: error.message)
        }
    }

    private enum Responder {
        case member(String)
        case stranger
    }

    private func responder(at target: Target) async throws(CommandFailure) -> Responder {
        let loop: EventLoop = try Remote.makeLoop()
        defer { loop.shutdown() }
        switch await AddressProbe(loop: loop, timeout: Self.timeout).response(at: target.address) {
        case .member(let uri): return targets.first { $0.id == uri.memberID }.map { .member($0.name) } ?? .stranger
        case .memberBehindProxy, .otherServer: return .stranger
        case .failure(.unreachable(let reason)): throw .unreachable("\(reason)")
        case .failure(.tls(let reason)):
            throw .unreachable("the TLS handshake with \(target.address) failed: \(reason)")
        case .failure: throw .unreachable("no member responds at \(target.address)")
        }
    }

    private func remote(_ target: Target, token: String?) throws(CommandFailure) -> Remote {
        let endpoint: HTTPEndpoint = try RemoteEndpoint.of(target.address, nil, .leafFingerprint(fingerprint))
        return Remote(name: target.address, endpoint: endpoint, token: token)
    }
}
