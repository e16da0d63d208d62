import HashTreeCollections
import JOSE
package import Raft

/// A key only moves forward through these states: published, signing, verifying only, and out of use.
package enum SigningKeyState: String, Sendable, Hashable, CaseIterable, FieldValue {
    case pending, active, retiring, retired
}

/// A key that signs tokens, with the timestamps of its lifecycle.
package struct SigningKeyRecord: Sendable, Equatable {
    /// The RFC 7638 thumbprint, which appears in a token's `kid`.
    package var kid = ""
    package var algorithm = SigningKeyAlgorithm.es256
    package var state = SigningKeyState.pending
    /// SPKI; nil for an HMAC key.
    package var publicKey: [UInt8]?
    /// Encrypted with the cluster's data key. Opaque to this module.
    package var sealedPrivateKey: [UInt8] = []
    package var createdAt: Int64 = 0
    /// The earliest time at which a pending key may be activated, if one was requested.
    package var activateAfter: Int64?
    package var activatedAt: Int64?
    package var retiringAt: Int64?
    /// From this time on the key verifies no tokens, even if no command retires it.
    package var retireAfter: Int64?
    package var retiredAt: Int64?
    /// The longest lifetime that a token signed with this key may have. Its tokens can stay valid for this long after
    /// it stops signing. This is the highest value of the setting while the key was active, because lowering the
    /// setting does not shorten existing tokens.
    package var tokenSecondsMax: Int64 = 0
    /// The index of the log entry that last stored this record. Cached signature checks include it, so storing the key
    /// again invalidates them.
    package var version = LogIndex.zero
}

extension SigningKeyRecord: TableRow {
    static let collection = StateCollection("signing_keys")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, SigningKeyRecord>>? { \.signingKeys }
    var key: String { kid }
    mutating func willBeStored(by index: LogIndex) { version = index }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("kid", &kid)
        visit("algorithm", &algorithm)
        visit("state", &state)
        visit("public_key", &publicKey)
        visit("sealed_private_key", &sealedPrivateKey)
        visit("created_at", &createdAt)
        visit("activate_after", &activateAfter)
        visit("activated_at", &activatedAt)
        visit("retiring_at", &retiringAt)
        visit("retire_after", &retireAfter)
        visit("retired_at", &retiredAt)
        visit("token_seconds_max", &tokenSecondsMax)
        visit("version", &version)
    }
}

extension SigningKeyRecord {
    mutating func activate(at now: Int64, tokenSecondsMax: Int64) {
        state = .active
        activatedAt = now
        self.tokenSecondsMax = tokenSecondsMax
    }

    /// Returns the key as retiring or retired. It verifies until its existing deadline or `seconds` from now, whichever
    /// is earlier. A pending key has signed nothing, so it is retired immediately.
    func retiring(after seconds: Int64, now: Int64) -> SigningKeyRecord {
        guard state != .retired else { return self }
        var changed = self
        let deadline = min(retireAfter ?? Int64.max, now + seconds)
        changed.retireAfter = deadline
        changed.retiringAt = retiringAt ?? now
        if deadline <= now || state == .pending {
            changed.state = .retired
            changed.retireAfter = min(deadline, now)
            changed.retiredAt = now
        } else {
            changed.state = .retiring
        }
        return changed
    }
}
