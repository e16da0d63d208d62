internal import COpenSSL

/// The values by which an authority key identifier (RFC 5280 §4.2.1.1) can name a CA certificate.
extension Certificate {
    /// Whether its own authority key identifier has the serial number of its issuer's certificate.
    package var namesIssuerSerial: Bool {
        defer { OpenSSLErrorQueue.clear() }
        return unsafe withHandle { unsafe X509_get0_authority_serial($0) != nil }
    }

    /// OpenSSL compares a key identifier only with a certificate that has one.
    package func hasOtherKeyIdentifier(than other: Certificate) -> Bool {
        defer { OpenSSLErrorQueue.clear() }
        return unsafe withHandle { own in
            unsafe other.withHandle { theirs in
                guard let first = unsafe X509_get0_subject_key_id(own),
                    let second = unsafe X509_get0_subject_key_id(theirs)
                else { return false }
                return unsafe ASN1_OCTET_STRING_cmp(first, second) != 0
            }
        }
    }

    /// A serial number identifies a certificate together with the name of its issuer.
    package func hasIssuerAndSerial(of other: Certificate) -> Bool {
        defer { OpenSSLErrorQueue.clear() }
        return unsafe withHandle { own in unsafe other.withHandle { unsafe X509_issuer_and_serial_cmp(own, $0) == 0 } }
    }
}
