import HashTreeCollections
import JOSE
import Logging
import TrustStore

/// Rotates key pairs that have reached the rotation period. Symmetric keys are not rotated, because a service that
/// shares one cannot fetch its successor.
struct RotateSigningKeys: Duty {
    private var hasLoggedPause = false

    mutating func perform(_ round: inout Round) {
        let keys = Array(round.state.signingKeys.values)
        let due = SigningKeySchedule.dueForRotation(
            keys, after: round.state.settings.keyRotationSeconds, at: round.logTime)
        guard SigningKeySchedule.hasRoom(keys) else {
            if !due.isEmpty, !hasLoggedPause {
                hasLoggedPause = true
                round.logger.error(
                    "automatic key rotation is paused: too many old keys still verify tokens; increase key_rotation_seconds or decrease token_seconds_max"
                )
            }
            return
        }
        hasLoggedPause = false
        let delaySeconds: Int64 = min(round.state.keyAnnouncementSeconds, round.state.settings.keyRotationSeconds / 2)
        for algorithm in due {
            round.send("rotate \(algorithm.rawValue)") { context in
                let key: NewSigningKey? = await Self.generateKey(algorithm, activateIn: delaySeconds, context.shared)
                return { _, _ in
                    guard let key else { return [] }
                    return [key]
                }
            }
        }
    }

    /// Returns nil after logging a failure.
    private static func generateKey(
        _ algorithm: SigningKeyAlgorithm, activateIn seconds: Int64, _ shared: SharedMemberState
    ) async
        -> NewSigningKey?
    {
        shared.logger.notice("rotating a signing key on schedule", metadata: ["algorithm": "\(algorithm.rawValue)"])
        do throws(ProposeError) {
            return try await SigningKeyFactory(shared).generate(algorithm, activateIn: seconds)
        } catch {
            shared.logger.error("failed to rotate a signing key", metadata: ["reason": "\(error)"])
            return nil
        }
    }
}
