import HashTreeCollections

extension Step {
    /// Returns the signing key, or rejects the command.
    func signingKey(_ kid: String) throws(CommandRefusal) -> SigningKeyRecord {
        guard let key = state.signingKeys[kid] else { throw CommandRefusal(.signingKeyUnknown, "no such signing key") }
        return key
    }

    /// Raises the maximum token lifetime that is recorded for each active key. It is never lowered, because the key's
    /// existing tokens keep their lifetime.
    mutating func tokensMayLive(for seconds: Int64) {
        let keys = state.signingKeys.values
            .filter { $0.state == .active && $0.tokenSecondsMax < seconds }
            .sorted { $0.kid < $1.kid }
        for key in keys {
            var changed = key
            changed.tokenSecondsMax = seconds
            put(changed)
        }
    }
}
