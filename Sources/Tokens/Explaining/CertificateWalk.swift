internal import Crypto
internal import JOSE
internal import Notation
internal import TrustStore

/// The state of a certificate's explanation while it is being built.
struct CertificateWalk {
    let certificate: Certificate
    /// The intermediate certificates that the client sends.
    let sent: [Certificate]
    let view: TokenView
    let now: Int64
    /// Whether to search the trust store for another certificate with the same name, to give a hint.
    let looksForNamesakes: Bool
    var explanation = CertificateExplanation()

    var hasFailed: Bool { explanation.steps.contains { $0.outcome == .fail } }

    mutating func add(
        _ check: CertificateExplanation.Check, _ outcome: Explanation.Outcome, _ detail: String, hint: String? = nil
    ) {
        explanation.steps.append(
            CertificateExplanation.Step(check: check, outcome: outcome, detail: detail, hint: hint))
    }

    /// Adds a step for each check, except for `rights` and `freshness`, which the caller adds.
    mutating func run() {
        if let record = view.state.certificateEntry(presented: certificate.fingerprint) {
            add(.list, .pass, "in the trust store as \(QuotedText.quoted(record.name))")
            add(.authority, .skipped, "not needed, because the certificate has its own trust store entry")
            // `trustedUntil` is set for a certificate that a renewal has replaced.
            if let end = record.trustedUntil, certificate.isValid(at: now) {
                checkOverlap(endingAt: end)
            } else {
                checkValidity()
            }
            checkRevocation()
            checkLists(of: record)
        } else if view.keys.authorities.isEmpty {
            add(
                .list, .fail,
                "certificate \(certificate.fingerprint.prefix(12)) is not in the trust store, and no CAs are trusted",
                hint: namesakeHint ?? "to trust it, run `credence trust add-certificate FILE --project PROJECT`")
            skip([.authority, .validity, .revocation, .crl])
        } else {
            add(.list, .skipped, "not in the trust store, so the trusted CAs are checked", hint: namesakeHint)
            checkAuthority()
        }
    }

    private mutating func skip(_ checks: [CertificateExplanation.Check]) {
        for check in checks { add(check, .skipped, "an earlier check failed") }
    }

    private mutating func checkValidity() {
        let span = "valid from \(RFC3339.text(certificate.notBeforeAt)) until \(RFC3339.text(certificate.notAfterAt))"
        if certificate.isValid(at: now) { return add(.validity, .pass, span) }
        let isEarly = now < certificate.notBeforeAt
        let renewal: String =
            view.hasEntry(for: certificate)
            ? "issue a new certificate and replace the old one: `credence trust edit \(certificate.fingerprint.prefix(12)) --certificate FILE`"
            : "get a new certificate from \(issuer)"
        add(
            .validity, .fail, "\(span); the current time is \(RFC3339.text(now))",
            hint: isEarly ? "the issuer's clock was ahead, or the cluster's clock is behind" : renewal)
    }

    private mutating func checkOverlap(endingAt end: Int64) {
        guard now > end else {
            return add(.validity, .pass, "replaced by a renewal, and still trusted until \(RFC3339.text(end))")
        }
        add(
            .validity, .fail, "replaced by a renewal, and trusted only until \(RFC3339.text(end))",
            hint: "restart or reload the client so that it uses the renewed certificate")
    }

    private mutating func checkRevocation() {
        guard let revocation = view.revocation(ofCertificate: certificate.fingerprint) else {
            return add(.revocation, .pass, "not revoked")
        }
        add(
            .revocation, .fail, "revoked \(AuthorityWords(in: view, at: now).origin(of: revocation))",
            hint: "to undo the revocation, run `credence revoke undo \(revocation.id)`")
    }

    /// Checks the certificate against the CRLs.
    private mutating func checkLists(of record: TrustedCertificateRecord) {
        guard let obstacle: CertificateObstacle = view.listObstacle(ofEntry: record, at: now) else {
            return passLists(at: view.keys.authorities.link(of: certificate))
        }
        add(.crl, failing: obstacle)
    }

    /// The check passes only if a CRL of the issuer covers the certificate.
    ///
    /// - Parameter link: From the certificate to its issuer.
    private mutating func passLists(at link: AuthoritySet.Link?) {
        guard let link else { return add(.crl, .skipped, "not checked, because no trusted CA issued the certificate") }
        let words = AuthorityWords(in: view, at: now)
        let detail: String = "not listed in any of the cluster's CRLs"
        switch view.authority(link.issuer).gap(at: link, at: now) {
        case nil: add(.crl, .pass, detail)
        case .listMissing?: add(.crl, .skipped, "not checked, because the cluster has no CRL of \(issuer)")
        case .listOverdue(let issuer)?:
            add(.crl, .pass, "\(detail), but \(words.cause(of: .listOverdue(issuer: issuer)))")
        case let gap?: add(.crl, .skipped, "not checked, because \(words.cause(of: gap))")
        }
    }

    /// - Parameter authority: The fingerprint of the trusted CA that would admit the client.
    private mutating func add(
        _ check: CertificateExplanation.Check, failing obstacle: CertificateObstacle, below authority: String? = nil
    ) {
        let words = AuthorityWords(in: view, at: now)
        add(check, .fail, words.detailedCause(of: obstacle), hint: words.advice(for: obstacle, below: authority))
    }

    /// The verifier's paths for a client that sends these intermediates. Nil if none of them counts.
    private func paths(sending sent: [Certificate]) -> ClientPaths? {
        let paths = try? ClientPaths(of: certificate, sent: sent, in: view.keys.authorities, at: now)
        return (try? paths?.best(in: view, at: now)) == nil ? nil : paths
    }

    private var issuer: String { certificate.issuerCommonName.map(QuotedText.quoted) ?? "an unnamed CA" }

    /// A hint if another trusted certificate has the same name. The usual cause is a renewal that was not registered
    /// with the cluster.
    private var namesakeHint: String? {
        guard looksForNamesakes, let name = certificate.subjectCommonName,
            let record = view.state.certificates(named: name).first
        else { return nil }
        // Replacing the certificate by hand would end the entry's automatic renewal.
        if record.isRenewable,
            RenewalSerial(certificate.serial).flatMap(view.state.certificateEntry(renewedWith:)) != nil
        {
            return
                "this certificate is an earlier or a lost renewal of \(QuotedText.quoted(name)); after a restore, run 'credence trust renew' on the client"
        }
        return
            "a different certificate is trusted as \(QuotedText.quoted(name)); if this is its renewal, run `credence trust edit \(record.fingerprint.prefix(12)) --certificate FILE`"
    }

    /// Checks the chain to a trusted CA. Depth zero is the client's own certificate, and higher depths are its CAs.
    private mutating func checkAuthority() {
        if let paths: ClientPaths = paths(sending: sent) {
            acceptChain()
            checkValidity()
            return checkPath(among: paths)
        }
        switch view.keys.authorities.flaw(of: certificate, sent: sent, at: now) {
        case .expired(let depth)?:
            add(.authority, .pass, "the chain leads to a trusted CA")
            guard depth > 0 else {
                checkValidity()
                return skip([.revocation, .crl])
            }
            add(
                .validity, .fail,
                "the CA certificate at depth \(depth) of the chain is not valid at \(RFC3339.text(now))",
                hint: "renew that CA certificate, and add it as `credence doctor` suggests")
            skip([.revocation, .crl])
        case .isAuthority?:
            // `openssl req -x509` creates a self-signed CA certificate by default.
            let selfSignedHint: String =
                certificate.isSelfSigned
                ? "to trust this certificate directly, run `credence trust add-certificate FILE --project PROJECT`; "
                : ""
            add(
                .authority, .fail, "this is a CA certificate, not a client certificate",
                hint: selfSignedHint
                    + "to trust the certificates that it issues, run `credence authority add FILE --project PROJECT`")
            skip([.validity, .revocation, .crl])
        case .anybodysKey(let depth)?:
            let key = depth == 0 ? "the certificate's key" : "the key of the CA at depth \(depth)"
            add(
                .authority, .fail, "\(key) is insecure: anyone can forge its signatures",
                hint: "generate a new key to replace it, and revoke its certificate")
            skip([.validity, .revocation, .crl])
        case .refused(let reason, let depth, let defect)?:
            let whose = depth == 0 ? "" : " for the CA at depth \(depth)"
            add(.authority, .fail, "OpenSSL reports\(whose): \(reason)", hint: hint(for: defect, at: depth))
            skip([.validity, .revocation, .crl])
        case nil:
            add(.authority, .fail, "no chain leads to a trusted CA")
            skip([.validity, .revocation, .crl])
        }
    }

    /// A hint if a trusted CA signed the certificate, but the certificate names another certificate of that CA.
    private var renewalHint: String? {
        guard let link: AuthoritySet.Link = view.keys.authorities.link(of: certificate), link.onlyRevokes else {
            return nil
        }
        let command: String = AuthorityWords(in: view, at: now).commandToAdd(
            like: view.keys.authorities.fingerprints(ofIssuer: link.issuer).first)
        return "\(issuer) is trusted, but the authority key identifier names another certificate of that CA; "
            + "add that one with \(command), or issue a new client certificate"
    }

    /// Most proxies forward only the client's own certificate, so the routes for proxies read no intermediates.
    private mutating func acceptChain() {
        let detail: String = "issued by \(issuer), and the chain leads to a trusted CA"
        guard !sent.isEmpty, paths(sending: []) == nil else {
            return add(.authority, .pass, detail)
        }
        add(
            .authority, .pass, detail + ", but only on a direct connection: behind a proxy, the client gets 401",
            hint:
                "the routes for proxies read no intermediate certificates; add each intermediate CA with `credence authority add`, and give it the same access as its root"
        )
    }

    /// Runs the verifier on the whole certification path and reports its result.
    private mutating func checkPath(among paths: ClientPaths) {
        let outcome: ClientPaths.Outcome? = try? paths.best(in: view, at: now)
        let obstacle: CertificateObstacle? = outcome?.obstacle
        do throws(RejectionReason) {
            _ = try CertificateVerifier.vouched(certificate, by: paths, in: view, at: now)
            add(.revocation, .pass, "neither the certificate nor any CA in its chain is revoked")
            passLists(at: outcome?.path.links.first)
        } catch .crlOverdue {
            add(.revocation, .pass, "not revoked")
            if let obstacle { add(.crl, failing: obstacle, below: outcome?.path.authority) }
        } catch .certificateRevoked {
            if view.revocation(ofCertificate: certificate.fingerprint) != nil {
                checkRevocation()
            } else if let obstacle, obstacle.reason == .certificateRevoked {
                add(.revocation, failing: obstacle)
                // A CRL is reported under this check for a trust store entry too.
                if case .listed = obstacle {
                    return add(.crl, .fail, AuthorityWords(in: view, at: now).cause(of: obstacle))
                }
            } else {
                add(
                    .revocation, .fail,
                    "the certificate was replaced or removed from the trust store, or its CA was revoked and removed",
                    hint: "check `credence revoke list`")
            }
            skip([.crl])
        } catch {
            if !hasFailed { add(.revocation, .fail, "rejected: \(error.rawValue)") }
            skip([.crl])
        }
    }

    mutating func checkRights(_ record: TrustedCertificateRecord) {
        switch record.access {
        case .metrics:
            add(.rights, .pass, "can only read metrics")
        case .restricted:
            let projects: String =
                record.projects.isEmpty ? "no projects" : "the projects " + record.projects.joined(separator: ", ")
            let rule: String =
                record.projects.isEmpty
                ? "; it passes no service's check" : "; a service's check must require one of them"
            let limit: String = view.state.supports(.namedAccess) ? rule : ""
            add(.rights, .pass, "restricted: has no administrative access and can use \(projects)\(limit)")
        case .administrator:
            add(.rights, .pass, "cluster administrator")
        }
    }

    /// Advice for the person who issues the certificates.
    ///
    /// - Parameter depth: The position of the defective certificate in the chain.
    private func hint(for defect: ChainDefect, at depth: Int) -> String? {
        switch defect {
        case .unknownIssuer:
            renewalHint
                ?? "\(issuer) is not a trusted CA; add it with `credence authority add FILE --project PROJECT`. If it is an intermediate of a trusted CA, the client must send the intermediate certificate after its own, in the same file. Behind a proxy, the intermediate must be a trusted CA too"
        case .selfSigned where depth == 0:
            "the certificate is self-signed; to trust it directly, run `credence trust add-certificate FILE --project PROJECT`"
        case .selfSigned:
            "the chain ends in a root CA that is not trusted; add it with `credence authority add FILE --project PROJECT`"
        case .wrongPurpose where depth == 0:
            "this is a server certificate: its extendedKeyUsage does not include clientAuth. Issue a client certificate"
        case .wrongPurpose:
            "the extendedKeyUsage of the CA at depth \(depth) does not include clientAuth; reissue that CA certificate, or use another CA"
        case .keyUsage:
            "the CA certificate has no keyUsage with keyCertSign (RFC 5280 §4.2.1.3); reissue it with that usage and add it again"
        case .keyIdentifierMismatch:
            "the chain cannot be built without subject and authority key identifiers (RFC 5280 §4.2.1); configure the CA to include them"
        case .weakAlgorithm:
            "RSA keys need at least 2048 bits, elliptic curve keys 256 bits, and signatures SHA-256 or stronger; issue a new certificate"
        case .missingPolicy:
            "a CA in the chain requires a certificate policy; the client and every CA below the root need a common one in certificatePolicies"
        case .forbiddenName: "the CA is not allowed to issue certificates for this name; check its nameConstraints"
        case .pathTooLong:
            "the chain has more intermediate CAs than the CA allows; check pathlen in its basicConstraints"
        case .unsupportedNameConstraint:
            "a CA constrains a kind of name that OpenSSL cannot check, such as a UPN; issue the CA without that constraint"
        case .badSignature, .other: nil
        }
    }
}
