extension PathError {
    /// Whether another CA certificate with the same name may succeed. Without key identifiers, OpenSSL chooses an issuer
    /// by its name alone, and a renewed CA certificate may have other policies.
    package var mayDependOnChoiceOfIssuer: Bool {
        guard case .refused(_, _, let defect) = self else { return false }
        return defect == .badSignature || defect == .missingPolicy
    }
}
