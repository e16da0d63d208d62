import Cluster
import EventLoop
import HTTP
import Raft
import Synchronization
import Tokens

/// Lets a member catch up before it rejects a credential that another member may have stored a moment ago.
///
/// Such a caller has proved nothing yet. Its wait is therefore short, and only a limited number of callers wait.
final class CatchUp: Sendable {
    static let timeout: Duration = .seconds(1)
    /// A quarter of the read barriers that a member holds, so that authenticated callers keep their share.
    static let waitingMax: Int = 2_048

    let waitingCount: Atomic<Int> = Atomic(0)
    private let timeout: Duration
    private let waitingMax: Int

    init(timeout: Duration = CatchUp.timeout, waitingMax: Int = CatchUp.waitingMax) {
        self.timeout = timeout
        self.waitingMax = waitingMax
    }

    /// Returns when the member is up to date or the time is over, and immediately if too many callers are waiting.
    func wait(for member: Member) async {
        let hasRoom: Bool = waitingCount.add(1, ordering: .relaxed).newValue <= waitingMax
        defer { waitingCount.subtract(1, ordering: .relaxed) }
        if hasRoom { _ = try? await member.readBarrier(timeout: timeout) }
    }
}

extension RejectionReason {
    /// Whether the credential depends on a record that this member lacks, and that may be new.
    var suggestsNewRecord: Bool {
        [.unknownKey, .unknownCertificate, .unknownClient, .roleChanged, .noRuleMet].contains(self)
    }
}

extension Exchange {
    /// The same request with a newer view. Nil if this member is up to date, or cannot find out.
    func caughtUp() async -> Exchange? {
        await settings.catchUp.wait(for: member)
        let latest: MemberView = member.view
        return latest.index > view.index ? with(view: latest) : nil
    }

    /// For a revocation, which succeeds without effect if the token is unknown. Returns an exchange whose view has the
    /// token if the cluster has it, and throws if the leader cannot confirm that.
    func confirmingAbsence(of token: [UInt8]) async throws(Problem) -> Exchange {
        let verdict: Verdict = member.authenticate(
            token.span, in: view, expecting: Expectation(), cache: workspace.value.signatures, isUse: false)
        guard caller.isTrusted, case .rejected(let reason, nil) = verdict, !reason.isOfMember,
            !FinalRejection.applies(reason, to: token.span, verified: nil, in: view.tokens, expecting: Expectation())
        else { return self }
        _ = try await latestView()
        return with(view: member.view)
    }

    /// Whether the request has a credential that a newer state may accept, and the route depends on it.
    func hasUnknownCredential(for endpoint: borrowing Endpoint) -> Bool {
        guard case .untrusted(let reason) = caller, endpoint.dependsOnCaller else { return false }
        // A certificate that is not trusted leaves the request anonymous.
        return reason?.suggestsNewRecord ?? (request.connection.clientCertificate != nil)
    }
}

extension Endpoint {
    /// False for probes and public documents, and for the routes whose handler checks a proof of its own.
    fileprivate var dependsOnCaller: Bool {
        switch access {
        case .open: isUnderAPI || isRPC
        case .proof(let proof): proof == .client
        case .scope, .scopeOrRestricted, .scopeOrMetrics, .scopeOrUnixSocket, .scopeOrProof: true
        }
    }
}
