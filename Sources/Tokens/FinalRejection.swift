package import Crypto
internal import JOSE
internal import TrustStore

/// Decides whether a rejection holds regardless of the changes that a member has missed. A stale member reports only
/// such rejections, because a caller discards a rejected credential. In every other case, it reports `member_stale`.
package enum FinalRejection {
    /// Returns true if no later state of the cluster accepts the token.
    ///
    /// - Parameter verified: The token, if its signature is valid.
    package static func applies(
        _ reason: RejectionReason, to token: Span<UInt8>, verified: VerifiedToken?, in view: TokenView,
        expecting expectation: Expectation
    ) -> Bool {
        switch reason {
        // An edit can extend an API key, even after it has expired.
        case .expired: verified?.isExpiryFinal ?? true
        // The algorithm and the binding are part of the token.
        case .unsupportedAlgorithm, .certificateBindingMismatch: true
        case .tokenRevoked: verified.map { !view.mayUndoRevocation(of: $0) } ?? true
        // The cluster may have imported its first API keys, which have no format of their own.
        case .malformed where APIKeyLookup.mayBeImported(token): false
        // An external issuer's settings and keys decide how its tokens are read.
        case .malformed, .missingClaim, .algorithmMismatch: !mayBeOfExternalIssuer(token, in: view)
        // The right key may be one that an external issuer has added, or that the cluster has imported since.
        case .badSignature: !mayBeOfExternalIssuer(token, in: view) && !TokenVerifier.isForImportedKeys(token)
        // With a valid signature, this reason is about the key of a parent token, which may be new.
        case .keyRetired: verified == nil
        // The limits of a client, a certificate or an issuer's rule can be widened, but a token's own claims cannot.
        case .insufficientScope, .audienceMismatch: verified.map { $0.ownClaimsFail(expectation) } ?? false
        // These reasons depend on something that can be added, changed or undone: keys, certificates, clients, roles,
        // issuers, CRLs, settings, and the revocations of subjects and certificates.
        default: false
        }
    }

    /// Returns true if no later state of the cluster accepts the client certificate.
    package static func applies(to certificate: Certificate, at now: Int64) -> Bool { now > certificate.notAfterAt }

    /// Returns true if no later state of the cluster accepts a client assertion that is rejected for this reason.
    package static func applies(toAssertion reason: RejectionReason) -> Bool {
        switch reason {
        case .malformed, .unsupportedAlgorithm, .missingClaim, .issuerMismatch, .algorithmMismatch, .badSignature,
            .expired, .tokenRevoked:
            true
        default: false
        }
    }

    /// Whether the token has an asymmetric algorithm, and does not name one of the cluster's signing keys.
    private static func mayBeOfExternalIssuer(_ token: Span<UInt8>, in view: TokenView) -> Bool {
        guard let jws = try? JWSCompact(parsing: token), jws.header.algorithm?.isSymmetric == false else {
            return false
        }
        guard let keyID: String = jws.header.keyID else { return true }
        return view.signingKeyLife(named: keyID) == nil
    }
}

extension VerifiedToken {
    /// Whether the scopes come from the token alone. Otherwise, they come from a record that can change.
    package var hasFixedScopes: Bool { (method == .cluster && !isAPIKey) || method == .imported }

    /// Whether the audiences come from the token alone. Otherwise, they come from a record that can change.
    package var hasFixedAudiences: Bool { method != .issuer && !isAPIKey }

    /// Whether the token lacks a required scope or audience that no later change can give it.
    fileprivate func ownClaimsFail(_ expectation: Expectation) -> Bool {
        if hasFixedScopes, let scope: String = expectation.scope, !scopes.permitsAll(of: scope) { return true }
        guard hasFixedAudiences, case .named(let wanted) = expectation.audience, wanted != Audiences.cluster else {
            return false
        }
        return !(audiences ?? []).contains { $0.hasSameBytes(as: wanted) }
    }
}
