import Crypto
import HashTreeCollections
import Tokens
import TrustStore

/// Counts the stored credentials that a later state has and an earlier state lacks. Those that have ended are left out.
package struct DroppedCredentials: Sendable, Equatable {
    /// Includes the keys that were rotated, because their new secrets are lost.
    package private(set) var apiKeyCount: Int = 0
    package private(set) var tokenCount: Int = 0
    package private(set) var certificateCount: Int = 0
    /// Includes the clients whose secret was rotated.
    package private(set) var clientCount: Int = 0

    init() {}

    init(in later: TrustState, notIn earlier: TrustState, at now: Int64) {
        let view = TokenView(state: later, keys: KeyRing.of(later, unseal: { _ in nil }, unsealImported: { _ in nil }))
        for record in later.namedTokens.values {
            let isKept: Bool = earlier.namedTokens[record.id].map { $0.apiKey?.hash == record.apiKey?.hash } ?? false
            guard !isKept, !view.standing(of: record, at: now).hasEnded else { continue }
            if record.apiKey == nil { tokenCount += 1 } else { apiKeyCount += 1 }
        }
        // A certificate that was only renewed gets back in automatically.
        certificateCount = later.certificates.values.count { record in
            earlier.certificateEntry(everNamed: record.firstFingerprint) == nil && !view.isRevoked(record, at: now)
        }
        clientCount = later.oauthClients.values.count { client in
            earlier.oauthClients[client.id].map { $0.secretHash != client.secretHash } ?? true
        }
    }
}
