package import Crypto
internal import TrustStore

/// Repeats the verifier's checks on a client certificate and reports each result. The verdict comes from the verifier.
package enum CertificateExplainer {
    /// - Parameters:
    ///   - sent: The intermediate certificates that the client sends.
    ///   - now: The cluster time as this member knows it.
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
            walk.checkRights(try verify(certificate, sent: sent, in: view, now: now))
        } catch {
            walk.explanation.reason = error
            // If no step has failed, report the verifier's reason unchanged.
            if !walk.hasFailed { walk.add(.revocation, .fail, "rejected: \(error.rawValue)") }
            walk.add(.rights, .skipped, "an earlier check failed")
        }
        let order = CertificateExplanation.Check.allCases
        func position(_ step: CertificateExplanation.Step) -> Int { order.firstIndex(of: step.check) ?? 0 }
        walk.explanation.steps.sort { position($0) < position($1) }
        return walk.explanation
    }

    /// Trusted CAs are consulted only for a certificate that has no trust store entry.
    private static func verify(_ certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64)
        throws(RejectionReason) -> TrustedCertificateRecord
    {
        let hasEntry = view.hasEntry(for: certificate)
        if hasEntry { return try CertificateVerifier.entry(of: certificate, in: view, now: now) }
        return try CertificateVerifier.vouched(certificate, sent: sent, in: view, now: now, paths: nil)
    }

    /// A one-line log message that says why a certificate is rejected. Unauthenticated clients can trigger this, so it
    /// does not search the trust store for a hint.
    package static func refusal(of certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64)
        -> String?
    {
        let explanation = explain(certificate, sent: sent, in: view, now: now, looksForNamesakes: false)
        return explanation.steps.first { $0.outcome == .fail }.map { "\($0.check.rawValue): \($0.detail)" }
    }
}
