package import EventLoop
import Intake
import Logging
import Raft
import TrustStore

extension Member {
    private static let membershipCheckInterval: Duration = .seconds(2)
    /// The leader sends no response. This is the time for the request to reach it.
    private static let leaveTimeout: Duration = .milliseconds(300)

    /// Returns true when the cluster no longer knows this ephemeral verifier, and false when the task is canceled.
    package func waitUntilForgotten(_ options: MemberOptions, on loop: EventLoop) async -> Bool {
        guard let token: JoinToken = options.ephemeralToken else { return false }
        while (try? await Task.sleep(for: Self.membershipCheckInterval)) != nil {
            for address in token.addresses + options.peers {
                // The query is needed only while this verifier is too stale to accept tokens.
                guard !freshness(of: view).vouches, !Task.isCancelled else { continue }
                let query = MembershipQuery(token: token, address: address, loop: loop)
                if await query.hasForgotten(id) { return true }
            }
        }
        return false
    }

    /// Call this after the last request. Revocations then no longer wait for this ephemeral verifier.
    package func leaveIfEphemeral() async {
        guard isVerifier, PrivateFile.exists(directory.ephemeralPath) else { return }
        _ = try? await propose(ForgetVerifiers([id], haveStopped: true), by: .system, timeout: Self.leaveTimeout)
    }
}

extension MemberOptions {
    package var isEphemeral: Bool { ephemeralToken != nil }

    /// The join token, if it is valid and admits ephemeral verifiers.
    var ephemeralToken: JoinToken? {
        guard let joinToken, let token = try? JoinToken(text: joinToken), token.isEphemeral else { return nil }
        return token
    }
}
