import Bodies
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import TLS

/// Explains why a request reached no member, or why its result is unknown.
extension Remote {
    func failure(_ error: HTTPClientError, _ timeout: Duration) -> CommandFailure {
        let isUsage: Bool = error.isServerUntrusted && usesSystemAuthorities
        var failure = CommandFailure(status: isUsage ? .usage : .unreachable, message: describe(error, timeout))
        failure.connectionError = error
        return failure
    }

    /// For a remote of which no address has responded.
    func failure(ofAll errors: [String: HTTPClientError], in cluster: Cluster, _ timeout: Duration) -> CommandFailure {
        let saved: [HTTPClientError] = members.compactMap { errors[$0.address] }
        if let error: HTTPClientError = saved.first(where: { $0.isServerUntrusted || $0 == .invalidRequest }) {
            return failure(error, timeout)
        }
        let reasons: [String] = (members + cluster.learned).compactMap { member in
            errors[member.address].map { Self.brief($0, at: member.address) }
        }
        let advice: String =
            Self.adviceToFailOver(cluster)
            ?? "Check that the cluster is running. If all its members have moved, \(Self.adviceToAddAgain(cluster.entry))"
        return .unreachable(
            Table.printable("cannot reach a member at \(name): \(reasons.joined(separator: "; ")). \(advice)"))
    }

    func failure(otherClusterAt address: String, _ cluster: Cluster) -> CommandFailure {
        var failure: CommandFailure = .unreachable(
            Table.printable(
                "no member of the remote \(name) responds, and \(address) now leads to another cluster or to a test copy, so "
                    + "no request was sent. To use that cluster instead, \(Self.adviceToAddAgain(cluster.entry))"))
        failure.code = .otherCluster
        return failure
    }

    /// Nil unless the remote knows a member that it may not use.
    private static func adviceToFailOver(_ cluster: Cluster) -> String? {
        let entry: RemoteStore.Entry = cluster.entry
        let others: [String] = cluster.known?.addresses.filter { !entry.addresses.contains($0) } ?? []
        guard cluster.learned.isEmpty, let other: String = others.first else { return nil }
        var words: [String] = [entry.name, other, "--failover", "--force"]
        if !entry.trustedCertificates.isEmpty {
            words += ["--ca", "FILE"]
        } else if !entry.usesSystemAuthorities {
            words += ["--fingerprint", entry.fingerprint]
        }
        if entry.token != nil { words += ["--token", "-"] }
        return
            "This remote does not use the members at \(others.joined(separator: ", ")). To change that, add it again "
            + "with one that is running: `credence remote add \(words.map(ShellWord.quoted).joined(separator: " "))`"
    }

    /// For a change whose first attempt may have taken effect, and whose repetition has failed. The failure may be a
    /// consequence of that attempt, as with the deletion of something that is already gone.
    func failure(after uncertain: Failover.Attempt, repeatedWith last: Failover.Attempt, _ timeout: Duration)
        -> CommandFailure
    {
        let reason: String =
            switch last.result {
            case .failure(let error): Self.brief(error, at: last.address)
            case .success(let response): Self.reason(in: response)
            }
        let code: ErrorCode? = (try? last.result.get()).flatMap(Self.code)
        let effect: String = code == .requestReused ? "has taken effect" : "may have taken effect"
        let status: ExitStatus = (try? uncertain.result.get()) == nil ? .unreachable : .refused
        let text =
            "the change \(effect), but \(uncertain.address) did not confirm it; repeating it at \(last.address) gave: \(reason)"
        return CommandFailure(status: status, message: Table.printable(text), code: code)
    }

    static func reason(in response: ClientResponse) -> String {
        Table.printable((try? JSON(response: response.body))?["error"]?.stringValue ?? response.status.reasonPhrase)
    }

    /// A clause that says how to repair a remote.
    static func adviceToAddAgain(_ entry: RemoteStore.Entry) -> String {
        let name: String = ShellWord.quoted(entry.name)
        guard entry.token == nil else { return "run `credence remote add \(name) ADDRESS --token - --force`" }
        return
            "get a token with 'credence trust add NAME' on a member (with --admin or --project), and run `credence remote add \(name) TOKEN --force`"
    }

    private static func brief(_ error: HTTPClientError, at address: String) -> String {
        switch error {
        case .unreachable(.connectionRefused): "\(address) refused the connection"
        case .unreachable(.connectTimedOut): "\(address) did not respond"
        case .unreachable(let reason): "\(address): \(reason)"
        case .tls(.peerNotTrusted): "\(address) has another server certificate"
        case .tls(let reason): "the TLS connection to \(address) failed: \(reason)"
        case .connectionLost: "\(address) closed the connection"
        case .timedOut: "\(address) did not respond"
        case .malformedResponse, .invalidRequest: "\(address) is not a member"
        }
    }
}
