import HashTreeCollections
import JOSE
import Logging
import TrustStore

/// Rotates key pairs that have reached the rotation period. Symmetric keys are not rotated, because a service that
/// shares one cannot fetch its successor.
struct RotateSigningKeys: Duty {
    /// How long a new key is published before it signs, provided that another key can sign in the meantime. This lets
    /// cached copies of the JWKS pick it up.
    static let announcementSeconds: Int64 = 120

    private var hasSaidKeysAreMany = false

    mutating func perform(_ round: inout Round) {
        let keys = Array(round.state.signingKeys.values)
        let due = SigningKeySchedule.dueForRotation(
            keys, after: round.state.settings.keyRotationSeconds, at: round.logTime)
        guard SigningKeySchedule.hasRoom(keys) else {
            if !due.isEmpty, !hasSaidKeysAreMany {
                hasSaidKeysAreMany = true
                round.logger.error(
                    "automatic key rotation is paused: too many old keys still verify tokens; increase key_rotation_seconds or decrease token_seconds_max"
                )
            }
            return
        }
        hasSaidKeysAreMany = false
        for algorithm in due {
            round.send("rotate \(algorithm.rawValue)") { context in
                context.shared.logger.notice(
                    "rotating a signing key on schedule",
                    metadata: ["algorithm": "\(algorithm.rawValue)"])
                do throws(ProposeError) {
                    let key = try await SigningKeyFactory(context.shared).generate(
                        algorithm, activateIn: Self.announcementSeconds)
                    return { _, _ in [key] }
                } catch {
                    context.shared.logger.error("failed to rotate a signing key", metadata: ["reason": "\(error)"])
                    return { _, _ in [] }
                }
            }
        }
    }
}
