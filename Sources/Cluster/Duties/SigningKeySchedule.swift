import JOSE
import TrustStore

/// Pure functions that decide when signing keys are rotated and deleted (docs/operating/tls-and-keys.md).
enum SigningKeySchedule {
    /// Returns the algorithms whose newest active key pair has signed for `seconds` and that have no pending key.
    static func dueForRotation(_ keys: [SigningKeyRecord], after seconds: Int64, at now: Int64) -> [SigningKeyAlgorithm]
    {
        // A period of zero disables automatic rotation.
        guard seconds > 0 else { return [] }
        return SigningKeyAlgorithm.allCases.filter { algorithm in
            let keyPairs = keys.filter { $0.algorithm == algorithm && algorithm.hasPublicKey }
            guard !keyPairs.contains(where: { $0.state == .pending }) else { return false }
            let activationTimes: [Int64] = keyPairs.filter { $0.state == .active }.compactMap(\.activatedAt)
            guard let lastActivatedAt = activationTimes.max() else { return false }
            return now - lastActivatedAt >= seconds
        }
    }

    /// The number of slots that are reserved for new keys.
    static let roomMin = 16

    /// Returns the retired keys whose longest-lived possible token has expired. If there are too few slots for new
    /// keys, the result also includes the keys that were retired first.
    static func forgettable(_ keys: [SigningKeyRecord], at now: Int64) -> [String] {
        let retired = keys.filter { $0.state == .retired }.sorted {
            ($0.retiredAt ?? 0, $0.kid) < ($1.retiredAt ?? 0, $1.kid)
        }
        let excessCount = max(0, keys.count - (StateLimits.signingKeysMax - roomMin))
        var keyIDs: [String] = []
        for (position, key) in retired.enumerated() {
            let retiredAt: Int64 = key.retiredAt ?? now
            if position < excessCount || now - retiredAt > key.tokenSecondsMax { keyIDs.append(key.kid) }
        }
        return keyIDs
    }

    /// Whether automatic rotation may add a key. It uses at most half of the reserved slots.
    static func hasRoom(_ keys: [SigningKeyRecord]) -> Bool { keys.count < StateLimits.signingKeysMax - roomMin / 2 }
}
