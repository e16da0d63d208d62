package import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// Goes through a client's certificate as the verifier does, and says what it found. The verdict is the verifier's own.
package enum CertificateExplainer {
    /// - Parameters:
    ///   - sent: what its holder sends besides.
    ///   - now: the cluster's time, as this member knows it.
    package static func explain(_ certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64)
        -> CertificateExplanation
    {
        explain(certificate, sent: sent, in: view, now: now, looksForNamesakes: true)
    }

    private static func explain(
        _ certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64, looksForNamesakes: Bool
    ) -> CertificateExplanation {
        var walk = CertificateWalk(
            certificate: certificate, sent: sent, view: view, now: now, looksForNamesakes: looksForNamesakes)
        walk.run()
        do throws(RejectionReason) {
            let isListed = view.state.certificates[certificate.fingerprint] != nil
            let record =
                isListed
                ? try CertificateVerifier.entry(of: certificate, in: view, now: now)
                : try CertificateVerifier.vouched(certificate, sent: sent, in: view, now: now, paths: nil)
            walk.checkRights(record)
        } catch {
            walk.explanation.reason = error
            // Whatever the walk does not know is told as the verifier says it.
            if !walk.hasFailed { walk.add(.revocation, .fail, "refused: \(error.rawValue)") }
            walk.add(.rights, .skipped, "not reached")
        }
        let order = CertificateExplanation.Check.allCases
        walk.explanation.steps.sort { order.firstIndex(of: $0.check) ?? 0 < order.firstIndex(of: $1.check) ?? 0 }
        return walk.explanation
    }

    /// What keeps a certificate out, in one line for a log. Strangers cause it, so no list is gone through for a hint.
    package static func refusal(of certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64)
        -> String?
    {
        let explanation = explain(certificate, sent: sent, in: view, now: now, looksForNamesakes: false)
        return explanation.steps.first { $0.outcome == .fail }.map { "\($0.check.rawValue): \($0.detail)" }
    }
}

/// One explanation under way.
private struct CertificateWalk {
    let certificate: Certificate
    let sent: [Certificate]
    let view: TokenView
    let now: Int64
    let looksForNamesakes: Bool
    var explanation = CertificateExplanation()

    var hasFailed: Bool { explanation.steps.contains { $0.outcome == .fail } }

    mutating func add(
        _ check: CertificateExplanation.Check, _ outcome: Explanation.Outcome, _ detail: String, hint: String? = nil
    ) {
        explanation.steps.append(
            CertificateExplanation.Step(check: check, outcome: outcome, detail: detail, hint: hint))
    }

    mutating func run() {
        if let record = view.state.certificates[certificate.fingerprint] {
            add(.list, .pass, "trusted by itself, as \(QuotedText.quoted(record.name))")
            add(.authority, .skipped, "not asked: an entry of its own decides")
            checkValidity()
            checkRevocation()
            checkLists(of: record)
        } else if view.keys.authorities.isEmpty {
            add(
                .list, .fail,
                "the certificate \(certificate.fingerprint.prefix(12)) is not on the list of those trusted, and there is no authority to ask",
                hint: namesake ?? "trust it: credence trust add-certificate FILE")
            skip([.authority, .validity, .revocation, .crl])
        } else {
            add(.list, .skipped, "no entry of its own; the authorities are asked", hint: namesake)
            checkAuthority()
        }
    }

    private mutating func skip(_ checks: [CertificateExplanation.Check]) {
        for check in checks { add(check, .skipped, "not reached") }
    }

    private mutating func checkValidity() {
        let span = "valid from \(RFC3339.text(certificate.notBeforeAt)) until \(RFC3339.text(certificate.notAfterAt))"
        if certificate.isValid(at: now) { return add(.validity, .pass, span) }
        let isEarly = now < certificate.notBeforeAt
        add(
            .validity, .fail, "\(span); it is \(RFC3339.text(now))",
            hint: isEarly
                ? "the clock of whoever issued it was ahead, or that of this cluster is behind"
                : "issue a new one, and put it in the place of the old: credence trust edit \(certificate.fingerprint.prefix(12)) --certificate FILE"
        )
    }

    private mutating func checkRevocation() {
        guard let revocation = view.revocation(ofCertificate: certificate.fingerprint) else {
            return add(.revocation, .pass, "not revoked")
        }
        let reason = revocation.reason.map { ": \(QuotedText.quoted($0))" } ?? ""
        add(
            .revocation, .fail,
            "revoked at \(RFC3339.text(revocation.createdAt)) by \(QuotedText.quoted(revocation.createdBy))\(reason)",
            hint: "if that was a mistake: credence revocation remove \(revocation.id)")
    }

    private mutating func checkLists(of record: TrustedCertificateRecord) {
        switch view.listRefusal(ofEntry: record, at: now) {
        case nil: add(.crl, .pass, "on no CRL that the cluster has")
        case .crlOverdue?:
            add(
                .crl, .fail, "the CRL of its issuer is past its nextUpdate",
                hint: "import a newer one: credence authority import-crl")
        default: add(.crl, .fail, "on the CRL of its issuer, \(issuer)")
        }
    }

    private var issuer: String { certificate.issuerCommonName.map(QuotedText.quoted) ?? "which has no name" }

    /// A renewed certificate that nobody told the cluster of is what this mostly is.
    private var namesake: String? {
        guard looksForNamesakes, let name = certificate.subjectCommonName,
            let record = view.state.certificates.values.filter({ $0.name == name }).min(by: {
                $0.fingerprint < $1.fingerprint
            })
        else { return nil }
        return
            "another certificate is trusted as \(QuotedText.quoted(name)): if this one renews it, credence trust edit \(record.fingerprint.prefix(12)) --certificate FILE"
    }

    private mutating func checkAuthority() {
        switch view.keys.authorities.flaw(of: certificate, sent: sent, at: now) {
        case .expired(let depth)?:
            add(.authority, .pass, "it leads to an authority")
            guard depth > 0 else {
                checkValidity()
                return skip([.revocation, .crl])
            }
            add(
                .validity, .fail, "a CA above it (the \(depth)th of its chain) is not valid at \(RFC3339.text(now))",
                hint: "renew that CA's certificate, and add it: credence authority add")
            skip([.revocation, .crl])
        case .isAuthority?:
            // What `openssl req -x509` makes unless it is told otherwise.
            let own = certificate.isSelfSigned ? "trust it by itself: credence trust add-certificate FILE; or " : ""
            add(
                .authority, .fail, "it is the certificate of a CA, not of a client",
                hint: own + "to trust its clients: credence authority add FILE")
            skip([.validity, .revocation, .crl])
        case .anybodysKey(let depth)?:
            let key = depth == 0 ? "its key" : "the key of the CA \(depth) above it"
            add(
                .authority, .fail, "anybody can sign for \(key)",
                hint: "replace that key by a newly generated one, and revoke its certificate")
            skip([.validity, .revocation, .crl])
        case .refused(let reason, let depth)?:
            let whose = depth == 0 ? "" : ", of the CA \(depth) above it"
            add(.authority, .fail, "OpenSSL says\(whose): \(reason)", hint: hint(for: reason, depth: depth))
            skip([.validity, .revocation, .crl])
        case nil:
            add(.authority, .pass, "issued under an authority of the cluster, by \(issuer)")
            checkValidity()
            checkPath()
        }
    }

    /// The verifier looks at all of the path; what it found is told here.
    private mutating func checkPath() {
        do throws(RejectionReason) {
            _ = try CertificateVerifier.vouched(certificate, sent: sent, in: view, now: now, paths: nil)
            add(.revocation, .pass, "neither it nor a CA above it is revoked")
            add(.crl, .pass, "on no CRL that the cluster has")
        } catch .crlOverdue {
            add(.revocation, .pass, "not revoked")
            add(
                .crl, .fail, "a CA above it has no CRL here, or one past its nextUpdate",
                hint: "import it: credence authority import-crl; credence authority list shows which")
        } catch .certificateRevoked {
            add(
                .revocation, .fail, "it, a CA above it, or what it was renewed from is revoked, by name or by a CRL",
                hint: "credence revocation list, and the CRL of \(issuer)")
            skip([.crl])
        } catch {
            if !hasFailed { add(.revocation, .fail, "refused: \(error.rawValue)") }
            skip([.crl])
        }
    }

    mutating func checkRights(_ record: TrustedCertificateRecord) {
        let rights =
            record.type == .metrics
            ? "reads metrics, and nothing else"
            : record.isRestricted
                ? "restricted: administers nothing, and uses \(record.projects.isEmpty ? "no project" : "the projects " + record.projects.joined(separator: ", "))"
                : "administers the cluster"
        add(.rights, .pass, rights)
    }

    /// What OpenSSL's words mean for whoever issues certificates.
    private func hint(for reason: String, depth: Int) -> String? {
        let known: [(String, String)] = [
            (
                "issuer certificate",
                "\(issuer) is no authority here: credence authority add FILE. If it was itself issued by one, the client must send its certificate too, behind its own in one file"
            ),
            ("first certificate", "\(issuer) is no authority here: credence authority add FILE"),
            ("self-signed", "no CA issued it; trust it by itself: credence trust add-certificate FILE"),
            ("self signed", "no CA issued it; trust it by itself: credence trust add-certificate FILE"),
            (
                "purpose",
                "its extendedKeyUsage does not name clientAuth: it was issued for a server. Issue one for a client"
            ),
            (
                "key usage",
                "the CA's certificate has no keyUsage with keyCertSign (RFC 5280 §4.2.1.3): renew it with one, and add it again"
            ),
            (
                "asic constraints",
                "basicConstraints of the CA's certificate must be critical (RFC 5280 §4.2.1.9): renew it so, and add it again"
            ),
            (
                "ey identifier",
                "without subject and authority key identifiers (RFC 5280 §4.2.1) no path is found: have the CA write them"
            ),
            ("weak", "keys need 2,048 bits of RSA or a curve of 256, and signatures SHA-256: issue a new one"),
            ("subtree", "the CA may not issue for this name: look at its nameConstraints"),
            ("path length", "the CA may have fewer CAs below it: look at pathlen in its basicConstraints"),
        ]
        return known.first { reason.contains($0.0) }?.1
    }
}
