internal import CSodium

/// libsodium, ready for use. It chooses its code for this processor once, before anything else is called; that may be asked
/// for any number of times, from any thread.
enum Sodium {
    private static let isReady = sodium_init() >= 0

    static func prepare() {
        precondition(isReady, "libsodium cannot start: no random generator")
    }

    /// A point of the group that keys come from. OpenSSL takes any 32 bytes, also zeros, for which anybody can sign.
    static func isEd25519Key(_ key: [UInt8]) -> Bool {
        prepare()
        guard key.count == crypto_core_ed25519_BYTES else { return false }
        return unsafe crypto_core_ed25519_is_valid_point(key) == 1
    }

    static func isValidEd25519(_ signature: Span<UInt8>, for message: Span<UInt8>, key: Span<UInt8>) -> Bool {
        prepare()
        guard signature.count == crypto_sign_ed25519_BYTES, key.count == crypto_sign_ed25519_PUBLICKEYBYTES else {
            return false
        }
        return unsafe signature.withUnsafeBufferPointer { signature in
            unsafe message.withUnsafeBufferPointer { message in
                unsafe key.withUnsafeBufferPointer { key in
                    guard let signature = signature.baseAddress, let text = message.baseAddress,
                        let key = key.baseAddress
                    else { return false }
                    return unsafe crypto_sign_ed25519_verify_detached(signature, text, UInt64(message.count), key) == 0
                }
            }
        }
    }
}
