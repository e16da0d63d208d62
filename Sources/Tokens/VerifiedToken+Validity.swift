extension VerifiedToken {
    /// The Unix time at which the token expires, or at which the certificate that signed it does if that is earlier.
    package var validUntil: Int64? {
        guard let certificateEnd: Int64 = certificateValidity?.upperBound else { return expiresAt }
        return min(expiresAt ?? .max, certificateEnd)
    }
}
