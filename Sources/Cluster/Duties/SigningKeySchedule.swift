import JOSE
import TrustStore

/// Pure functions that decide when signing keys are rotated and deleted (docs/operating/tls-and-keys.md).
enum SigningKeySchedule {
    /// Returns the algorithms whose newest active key pair has signed for `seconds` and that have no pending key.
    static func dueForRotation(_ keys: [SigningKeyRecord], after seconds: Int64, at now: Int64) -> [SigningKeyAlgorithm]
    {
        guard seconds > 0 else { return [] }
        return SigningKeyAlgorithm.allCases.filter { algorithm in
            let own = keys.filter { $0.algorithm == algorithm && algorithm.hasPublicKey }
            guard !own.contains(where: { $0.state == .pending }) else { return false }
            let newest = own.filter { $0.state == .active }.compactMap(\.activatedAt).max()
            return newest.map { now - $0 >= seconds } ?? false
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
        let tooMany = max(0, keys.count - (StateLimits.signingKeysMax - roomMin))
        return retired.enumerated().filter { position, key in
            position < tooMany || now - (key.retiredAt ?? now) > key.tokenSecondsMax
        }.map(\.element.kid)
    }

    static func hasRoom(_ keys: [SigningKeyRecord]) -> Bool { keys.count < StateLimits.signingKeysMax - roomMin / 2 }
}
