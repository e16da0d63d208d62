import EventLoop
import Intake
import Logging
import Raft
import TrustStore

extension Member {
    /// The leader sends no response. This is the time for the request to reach it.
    private static let leaveTimeout: Duration = .milliseconds(300)

    /// Nil unless this is an ephemeral verifier.
    var ephemeralToken: JoinToken? {
        guard let token = shared.verifierToken, token.isEphemeral else { return nil }
        return token
    }

    /// Call this after the last request. Revocations then no longer wait for this ephemeral verifier.
    package func leaveIfEphemeral() async {
        guard isVerifier, PrivateFile.exists(directory.ephemeralPath) else { return }
        _ = try? await propose(ForgetVerifiers([id], haveStopped: true), by: .system, timeout: Self.leaveTimeout)
    }
}

extension MemberOptions {
    package var isEphemeral: Bool { ephemeralToken != nil }

    /// The join token, if it is valid and admits verifiers.
    var verifierToken: JoinToken? {
        guard let joinToken, let token = try? JoinToken(text: joinToken) else { return nil }
        return token.isForVerifiers || token.isEphemeral ? token : nil
    }

    /// The join token, if it is valid and admits ephemeral verifiers.
    var ephemeralToken: JoinToken? {
        guard let verifierToken, verifierToken.isEphemeral else { return nil }
        return verifierToken
    }
}
