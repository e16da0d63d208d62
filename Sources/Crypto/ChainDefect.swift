internal import COpenSSL

/// Why OpenSSL rejected a chain. Its message differs between versions, so only this may decide anything.
package enum ChainDefect: Equatable, Sendable {
    /// No trusted or sent certificate is the issuer.
    case unknownIssuer
    /// The chain ends in a self-signed certificate that is not trusted.
    case selfSigned
    case badSignature
    /// The extended key usage does not allow client authentication.
    case wrongPurpose
    case keyUsage
    case keyIdentifierMismatch
    /// A key or a hash is below the security level.
    case weakAlgorithm
    case missingPolicy
    case pathTooLong
    /// A name constraint does not permit a name.
    case forbiddenName
    /// OpenSSL cannot evaluate a name constraint.
    case unsupportedNameConstraint
    case other

    /// - Parameter code: An `X509_V_ERR` value.
    init(code: CInt) {
        switch code {
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
            X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_NO_ISSUER_PUBLIC_KEY, X509_V_ERR_STORE_LOOKUP:
            self = .unknownIssuer
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN: self = .selfSigned
        case X509_V_ERR_CERT_SIGNATURE_FAILURE: self = .badSignature
        case X509_V_ERR_INVALID_PURPOSE: self = .wrongPurpose
        case X509_V_ERR_KEYUSAGE_NO_CERTSIGN, X509_V_ERR_KEYUSAGE_NO_DIGITAL_SIGNATURE,
            X509_V_ERR_PATHLEN_WITHOUT_KU_KEY_CERT_SIGN, X509_V_ERR_CA_CERT_MISSING_KEY_USAGE:
            self = .keyUsage
        case X509_V_ERR_AKID_SKID_MISMATCH: self = .keyIdentifierMismatch
        case X509_V_ERR_EE_KEY_TOO_SMALL, X509_V_ERR_CA_KEY_TOO_SMALL, X509_V_ERR_CA_MD_TOO_WEAK: self = .weakAlgorithm
        case X509_V_ERR_NO_EXPLICIT_POLICY: self = .missingPolicy
        case X509_V_ERR_PATH_LENGTH_EXCEEDED: self = .pathTooLong
        case X509_V_ERR_PERMITTED_VIOLATION, X509_V_ERR_EXCLUDED_VIOLATION: self = .forbiddenName
        case X509_V_ERR_SUBTREE_MINMAX, X509_V_ERR_UNSUPPORTED_CONSTRAINT_TYPE,
            X509_V_ERR_UNSUPPORTED_CONSTRAINT_SYNTAX:
            self = .unsupportedNameConstraint
        default: self = .other
        }
    }
}
