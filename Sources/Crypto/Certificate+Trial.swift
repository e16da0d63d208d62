internal import COpenSSL

extension Certificate {
    /// Returns the reason why no client certificate could ever chain to this CA, or nil if the trial finds none.
    ///
    /// A copy of the CA with a different key issues a well-formed test certificate, which is then verified like any
    /// client certificate.
    package func flawAsAuthority(at now: Int64) throws(CryptoError) -> String? {
        let key = try PrivateKey.generate(.p256)
        let clientKey = try PrivateKey.generate(.p256)
        let twin = try twin(for: key)
        let template = CertificateTemplate(
            commonName: "trial", notBeforeAt: max(notBeforeAt, now - 60), notAfterAt: min(notAfterAt, now + 60),
            usages: [.clientAuth])
        let issued: Certificate
        do throws(CryptoError) {
            issued = try Certificate.issue(template, publicKey: clientKey.publicKey, issuer: twin, key: key)
        } catch {
            // An issued certificate refers to its issuer's key by this identifier.
            return "missing subject key identifier"
        }
        let anchors = try TrustAnchors(anchors: [twin])
        do throws(PathError) {
            _ = try anchors.path(from: issued, sent: [], at: now)
            return nil
        } catch .refused(let reason, _, let defect) {
            // Name constraints permit the CA's real clients, so the test certificate is expected to violate them.
            let violatesConstraints: Bool = defect == .forbiddenName || defect == .unsupportedNameConstraint
            return violatesConstraints ? nil : reason
        } catch {
            // The other errors, such as an expired certificate, are not reported as flaws.
            return nil
        }
    }

    /// Returns a copy of this certificate that has the public key of `key`, and is signed with it.
    private func twin(for key: PrivateKey) throws(CryptoError) -> Certificate {
        OpenSSLErrorQueue.clear()
        guard let copy = unsafe withHandle({ unsafe X509_dup($0) }) else {
            throw OpenSSLErrorQueue.drain("certificate")
        }
        defer { unsafe X509_free(copy) }
        try unsafe Self.addMissingKeyID(to: copy)
        let digest = try unsafe key.certificateDigest()
        guard unsafe key.publicKey.withHandle({ unsafe X509_set_pubkey(copy, $0) == 1 }),
            unsafe key.withHandle({ unsafe X509_sign(copy, $0, digest) > 0 })
        else { throw OpenSSLErrorQueue.drain("certificate") }
        return try Certificate(der: unsafe derEncoding { unsafe i2d_X509(copy, $0) })
    }

    /// The test certificate cannot be issued without a subject key identifier. Its value does not matter.
    private static func addMissingKeyID(to certificate: OpaquePointer) throws(CryptoError) {
        guard let keyID = unsafe ASN1_OCTET_STRING_new() else { throw OpenSSLErrorQueue.drain("certificate") }
        defer { unsafe ASN1_OCTET_STRING_free(keyID) }
        let keepsExisting = CUnsignedLong(X509V3_ADD_KEEP_EXISTING)
        // OpenSSL does not copy an identifier of a single byte.
        let bytes = [UInt8](repeating: 1, count: 20)
        guard unsafe ASN1_OCTET_STRING_set(keyID, bytes, CInt(bytes.count)) == 1,
            unsafe X509_add1_ext_i2d(certificate, NID_subject_key_identifier, keyID, 0, keepsExisting) == 1
        else { throw OpenSSLErrorQueue.drain("certificate") }
    }
}
