import Cluster
import Crypto
import EventLoop
import Logging
import Tokens
import TrustStore

/// Checks the credentials of a real request. It requires a fresh state, unless the route accepts a stale one. It uses
/// the request loop's caches, records each use and counts the verdicts.
struct RequestChecker: CredentialChecker {
    let handler: APIHandler
    let memberView: MemberView
    /// Whether the route also accepts a caller when the member is stale.
    let acceptsStaleState: Bool
    /// Receives the verdicts for the metrics.
    let count: (Verdict) -> Void

    var view: TokenView { memberView.tokens }
    var ownUserID: UInt32 { handler.settings.ownUserID }

    func verdict(on token: [UInt8], expecting expectation: Expectation) -> Verdict {
        let verdict: Verdict = handler.member.authenticate(
            token.span, in: memberView, expecting: expectation, cache: handler.workspace.value.signatures,
            asLastKnown: acceptsStaleState)
        // The console polls, and would otherwise show its own requests as the cluster's traffic.
        if case .accepted(let token) = verdict, token.client == ConsoleSession.client { return verdict }
        count(verdict)
        return verdict
    }

    func entry(for certificate: Certificate, sent: [Certificate]) throws(RejectionReason) -> TrustedCertificateRecord {
        do throws(RejectionReason) {
            return try handler.member.authenticate(
                certificate, sent: sent, in: memberView, paths: handler.workspace.value.paths,
                asLastKnown: acceptsStaleState)
        } catch {
            count(.rejected(error))
            if !error.isOfMember { logRejection(of: certificate, sent: sent, error) }
            throw error
        }
    }

    func client(with credentials: ClientCredentials) throws(RejectionReason) -> OAuthClientRecord {
        do throws(RejectionReason) {
            return try handler.member.authenticate(client: credentials.id, secret: credentials.secret, in: memberView)
        } catch {
            count(.rejected(error))
            throw error
        }
    }

    /// The client learns no reason, so the log has it, in the words of `credence trust explain`.
    private func logRejection(of certificate: Certificate, sent: [Certificate], _ reason: RejectionReason) {
        let now: Int64 = handler.member.time.roughSeconds
        // This limits how often one certificate is logged, and how many are logged in total.
        guard handler.workspace.value.strangersTold.isNews(certificate.fingerprint, at: now) else { return }
        let cause: String =
            CertificateExplainer.refusal(of: certificate, sent: sent, in: view, now: now) ?? reason.rawValue
        handler.logger.info(
            "rejected a client certificate",
            metadata: ["fingerprint": "\(certificate.fingerprint)", "reason": "\(reason.rawValue)", "why": "\(cause)"])
    }
}
