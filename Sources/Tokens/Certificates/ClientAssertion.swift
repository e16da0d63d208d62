internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// A client that proves who it is at the token endpoint by a token signed with its certificate's key (RFC 7523 §2.2 and §3,
/// `private_key_jwt`). Client and subject are the certificate's fingerprint.
///
/// Such a token names an issuer, its client, and so is never taken for one that a client of Incus signs for itself, nor the
/// other way round.
package struct ClientAssertion: Sendable {
    /// The entry of the client's certificate.
    package let client: TrustedCertificateRecord
    /// What it is used up by: a hash of all that was signed, by which two of one client differ as soon as they have a `jti`, or
    /// are not of the same second. No token of anybody else has it, whatever `jti` says.
    package let tokenID: String
    /// When it stops to count, which may be before the end that it names.
    package let expiresAt: Int64

    /// From when it was issued, whatever end it names: libraries name one an hour away. It is made for one request, and later it
    /// is of more use to a thief than to its client.
    package static let usableSecondsMax: Int64 = 600

    /// - Parameters:
    ///   - path: of the token endpoint. The cluster must be meant, by one of its names or by that path there.
    ///   - now: the cluster's time, as this member knows it; see `TokenClock`.
    package static func verify(
        _ token: Span<UInt8>, in view: TokenView, path: String, now: Int64
    ) throws(RejectionReason) -> ClientAssertion {
        guard let jws = try? JWSCompact(parsing: token), !jws.payload.isEmpty else { throw .malformed }
        guard let algorithm = jws.header.algorithm, !algorithm.isSymmetric else { throw .unsupportedAlgorithm }
        guard let claims = try? JWTClaims(parsing: jws.payload) else { throw .malformed }
        guard let issuer = claims.issuer, let subject = claims.subject, let end = claims.expiresAt else { throw .missingClaim }
        guard issuer.hasSameBytes(as: subject) else { throw .issuerMismatch }
        let record = try CertificateToken.record(claims, in: view)
        let (key, opened) = try CertificateToken.key(of: record, for: algorithm, in: view)
        guard key.isValidSignature(jws.signature.span, for: token.extracting(0..<jws.signedByteCount)) else { throw .badSignature }
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        guard opened.validity.contains(clock) else { throw .certificateExpired }
        let issuedAt = claims.issuedAt ?? claims.notBeforeAt
        guard !TokenRules.isEarly(claims.notBeforeAt, at: clock, in: view), !TokenRules.isEarly(issuedAt, at: clock, in: view) else { throw .notYetValid }
        let expiresAt = issuedAt.map { min(end, $0 + usableSecondsMax) } ?? end
        guard !TokenRules.isExpired(expiresAt, at: clock) else { throw .expired }
        // Without a time of issue it may have lain about for as long as it likes.
        guard expiresAt - clock <= usableSecondsMax + view.state.settings.nbfLeewaySeconds else { throw .notYetValid }
        guard view.revocation(ofCertificate: record.fingerprint) == nil else { throw .certificateRevoked }
        if let reason = view.listRefusal(ofEntry: record, at: clock) { throw reason }
        let tokenID = CertificateToken.tokenID(signed: token.extracting(0..<jws.signedByteCount))
        guard !view.state.revokedTokens.contains(tokenID) else { throw .tokenRevoked }
        for (name, reason) in [
            (RevocationTarget.name(ofSubject: record.fingerprint), RejectionReason.subjectRevoked), (RevocationTarget.nameOfEverything, .tokenRevoked),
        ] {
            if let revocation = view.state.broadRevocations[name], TokenRules.isIssued(claims.issuedAt, upTo: revocation, at: clock) { throw reason }
        }
        guard claims.audiences?.contains(where: { view.isOwnName($0, path: path) }) ?? false else { throw .audienceMismatch }
        return ClientAssertion(client: record, tokenID: tokenID, expiresAt: expiresAt)
    }
}
