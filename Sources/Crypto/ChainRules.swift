internal import COpenSSL

/// How OpenSSL verifies the chain of a client certificate.
package enum ChainRules: Sendable {
    /// The certificates must follow the profile of RFC 5280 exactly. Policies are ignored.
    case strict
    /// The certificates must be what OpenSSL accepts by default, and satisfy their policy constraints.
    case standard

    /// Returns false if OpenSSL is out of memory.
    func configure(_ parameters: OpaquePointer) -> Bool {
        switch self {
        case .strict:
            return unsafe X509_VERIFY_PARAM_set_flags(parameters, CUnsignedLong(X509_V_FLAG_X509_STRICT)) == 1
        case .standard:
            // Without an initial policy, OpenSSL rejects every chain that has requireExplicitPolicy.
            guard unsafe X509_VERIFY_PARAM_add0_policy(parameters, OBJ_nid2obj(NID_any_policy)) == 1 else {
                return false
            }
            return unsafe X509_VERIFY_PARAM_set_flags(parameters, CUnsignedLong(X509_V_FLAG_POLICY_CHECK)) == 1
        }
    }
}

extension PathError {
    /// Whether another CA certificate with the same name may succeed. Without key identifiers, OpenSSL chooses an issuer
    /// by its name alone, and a renewed CA certificate may have other policies.
    package var mayDependOnChoiceOfIssuer: Bool {
        guard case .refused(_, _, let defect) = self else { return false }
        return defect == .badSignature || defect == .missingPolicy
    }
}
