internal import JOSE
internal import TrustStore

extension TokenView {
    /// Members before version 0.3.0 reject longer tokens.
    private static let earlierTokenBytesMax = 8_192

    /// The longest token that every member of this cluster accepts.
    var tokenBytesMax: Int {
        state.supports(.issuerExtensions) ? JWSCompact.bytesMax : Self.earlierTokenBytesMax
    }
}
