internal import COpenSSL

/// Why a server's certificate was rejected.
package enum ServerCertificateFlaw: Error, Equatable, Sendable {
    /// The certificate is for different host names.
    case otherName
    /// No trusted CA issued the certificate.
    case unknownAuthority
    /// A certificate in the chain has expired.
    case expired
    /// A certificate in the chain is not valid yet, or the local clock is wrong.
    case notYetValid
    /// Any other reason, usually in OpenSSL's wording.
    case refused(reason: String)
}

/// Verifies external servers as browsers do, by CA and host name.
extension TrustAnchors {
    /// The CAs that this machine trusts: those of Debian's `ca-certificates`, or of `SSL_CERT_FILE` and `SSL_CERT_DIR`.
    package static func ofSystem() throws(CryptoError) -> TrustAnchors {
        let anchors = try TrustAnchors(anchors: [])
        guard unsafe X509_STORE_set_default_paths(anchors.store) == 1 else {
            throw OpenSSLErrorQueue.drain("the system's CAs")
        }
        // A missing file or directory leaves an entry in the error queue, but is not a failure.
        OpenSSLErrorQueue.clear()
        return anchors
    }

    /// - Parameter authorities: Certificates in DER format, or nil for the CAs of the system.
    package static func forServers(trusting authorities: [[UInt8]]?) throws(CryptoError) -> TrustAnchors {
        guard let authorities else { return try ofSystem() }
        return try TrustAnchors(anchors: try authorities.map { (der) throws(CryptoError) in try Certificate(der: der) })
    }

    /// Returns nil if the chain is valid for `host` at `now`. A trust anchor may be the server's own certificate.
    ///
    /// - Parameters:
    ///   - chain: The certificates as the server sent them, leaf first.
    ///   - host: A DNS name or an IP address.
    ///   - now: Unix seconds. The system clock is not read.
    package func flaw(ofServer chain: [Certificate], named host: String, at now: Int64) -> ServerCertificateFlaw? {
        defer { OpenSSLErrorQueue.clear() }
        guard let leaf = chain.first, let untrusted = unsafe stack(of: Array(chain.dropFirst())) else {
            return .refused(reason: "no certificate")
        }
        defer { unsafe cossl_certificates_free(untrusted) }
        guard let context = unsafe X509_STORE_CTX_new() else { return .refused(reason: "out of memory") }
        defer { unsafe X509_STORE_CTX_free(context) }
        guard unsafe leaf.withHandle({ unsafe X509_STORE_CTX_init(context, store, $0, untrusted) == 1 }),
            unsafe configure(context, server: host, at: now)
        else { return .refused(reason: "cannot initialize certificate verification") }
        guard unsafe X509_verify_cert(context) == 1 else { return unsafe Self.flaw(of: context) }
        guard unsafe AnybodysKey.depth(inChainOf: context) == nil else {
            return .refused(reason: "the chain contains an insecure key whose signatures anyone can forge")
        }
        return nil
    }

    private func configure(_ context: OpaquePointer, server host: String, at now: Int64) -> Bool {
        guard !host.isEmpty, !host.utf8.contains(0), let parameters = unsafe X509_STORE_CTX_get0_param(context) else {
            return false
        }
        unsafe X509_VERIFY_PARAM_set_time(parameters, time_t(now))
        unsafe X509_VERIFY_PARAM_set_depth(parameters, Self.depthMax)
        unsafe X509_VERIFY_PARAM_set_auth_level(parameters, Self.securityLevel)
        // RFC 9525 §6.3: the subject's common name does not identify a server.
        unsafe X509_VERIFY_PARAM_set_hostflags(
            parameters, CUnsignedInt(X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        let isNamed =
            if CertificateNames.address(parsing: host) != nil {
                unsafe X509_VERIFY_PARAM_set1_ip_asc(parameters, host) == 1
            } else {
                unsafe X509_VERIFY_PARAM_set1_host(parameters, host, host.utf8.count) == 1
            }
        guard isNamed else { return false }
        // A partial chain may end at any trust anchor, even one that is not self-signed.
        guard unsafe X509_VERIFY_PARAM_set_flags(parameters, CUnsignedLong(X509_V_FLAG_PARTIAL_CHAIN)) == 1 else {
            return false
        }
        return unsafe X509_VERIFY_PARAM_set_purpose(parameters, X509_PURPOSE_SSL_SERVER) == 1
    }

    private static func flaw(of context: OpaquePointer) -> ServerCertificateFlaw {
        let code = unsafe X509_STORE_CTX_get_error(context)
        switch code {
        case X509_V_ERR_HOSTNAME_MISMATCH, X509_V_ERR_IP_ADDRESS_MISMATCH: return .otherName
        case X509_V_ERR_CERT_HAS_EXPIRED: return .expired
        case X509_V_ERR_CERT_NOT_YET_VALID: return .notYetValid
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
            X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
            X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN, X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
            return .unknownAuthority
        default:
            guard let reason = unsafe X509_verify_cert_error_string(Int(code)) else {
                return .refused(reason: "no reason given")
            }
            return .refused(reason: unsafe String(cString: reason))
        }
    }
}
