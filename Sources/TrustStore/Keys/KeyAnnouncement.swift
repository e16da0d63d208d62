import HashTreeCollections
import Raft

/// How long a new key is published before it signs, provided that another key can sign in the meantime.
extension TrustState {
    /// Gateways ignore the JWKS's cache header, and do not fetch it again for an unknown key. Envoy keeps it for 10
    /// minutes, and Istio for 20.
    private static let routineDelaySeconds: Int64 = 2 * 3_600

    /// Below that feature level, revoking the active key would stop issuing for the rest of the delay.
    package var keyAnnouncementSeconds: Int64 { supports(.promptSuccessors) ? Self.routineDelaySeconds : 120 }

    /// The pending keys that only wait for caches, oldest first. A longer delay is a date that an operator has chosen.
    package func routineSuccessors(for algorithm: SigningKeyAlgorithm) -> [SigningKeyRecord] {
        guard supports(.promptSuccessors) else { return [] }
        let successors: [SigningKeyRecord] = signingKeys.values.filter {
            let delay: Int64 = ($0.activateAfter ?? $0.createdAt) - $0.createdAt
            return $0.algorithm == algorithm && $0.state == .pending && delay <= Self.routineDelaySeconds
        }
        return successors.sorted { ($0.version, $0.kid) < ($1.version, $1.kid) }
    }
}
