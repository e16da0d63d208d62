/// Whether a credential works, and if not, whether it can work again. Every list, plan and preview uses this type.
///
/// A revocation must cover every credential that has not ended, and not only those that work.
package enum CredentialStanding: Sendable, Hashable {
    case works
    /// Members reject the credential for this reason, which can pass. For example, an edit can extend an expired API
    /// key, and a narrowed role can be widened.
    case blocked(RejectionReason)
    /// The credential has ended, because nothing can extend it.
    case expired
    /// The credential has ended, because it or something that it depends on was revoked or removed. Only an
    /// administrator who reverses that decision can bring it back.
    case revoked

    /// The reason for which a blocked credential is rejected.
    package var obstacle: RejectionReason? {
        guard case .blocked(let reason) = self else { return nil }
        return reason
    }

    package var hasEnded: Bool { self == .expired || self == .revoked }

    /// False if the credential has ended, is an expired API key, or is in a CRL. Where several credentials have the
    /// same name, the name identifies the current ones.
    package var isCurrent: Bool { !hasEnded && self != .blocked(.expired) && self != .blocked(.certificateRevoked) }
}
