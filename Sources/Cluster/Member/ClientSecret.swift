import Crypto
import Notation
import TrustStore

/// Generates the secrets of OAuth clients.
///
/// The cluster stores only a hash of a client secret, which can verify the secret but cannot be used to log in. The
/// secret has 256 random bits, so a plain hash is enough to protect it.
enum ClientSecret {
    private static let byteCount = 32

    static func make() -> String { Hex.encode(SecureRandom.bytes(byteCount)) }

    /// The response to a retried request whose secret is no longer known. API keys use it too.
    static let isGone = CommandRefusal(
        .requestReused,
        "an earlier attempt of this request generated a secret, which cannot be shown again; rotate the secret to get a new one"
    )
}
