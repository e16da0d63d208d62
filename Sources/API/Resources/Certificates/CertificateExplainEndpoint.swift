import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import Tokens
import TrustStore

/// Explains why a client certificate is accepted or rejected.
enum CertificateExplainEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/certificates/explain", document, reading: CertificateExplainRequestFields.self) {
            (exchange, request) async throws(Problem) in
            let chain = try certificates(request.certificate, in: exchange.state)
            guard let leaf = chain.first else { throw .field("certificate", "does not contain a certificate") }
            let view = exchange.view
            let member = exchange.member
            return try await exchange.lookUp {
                let freshness = member.freshness(of: view)
                // A rejection is final if it holds regardless of the changes that a stale member has missed.
                let isFinal: Bool = FinalRejection.applies(to: leaf, at: member.time.roughSeconds)
                return CertificateExplainer.explain(
                    leaf, sent: Array(chain.dropFirst()), in: view.tokens, now: member.time.roughSeconds
                )
                .judged(
                    byMemberFresh: freshness.isFresh, ageMilliseconds: freshness.ageMilliseconds,
                    isRejectionFinal: isFinal
                ).json
            }
        }
    ]

    private static let document = EndpointDocument(
        id: "explainCertificate", tag: .certificates, access: .scopeOrUnixSocket(.admin),
        result: ExplanationFields.schema,
        summary: "Explain why a client certificate is accepted or rejected: each check in order, and the likely cause",
        exceptions: [.effect: "It changes nothing.", .retry: "It changes nothing."])

    /// The certificates in the text, leaf first. A fingerprint yields the certificate of its trust store entry.
    private static func certificates(_ text: String, in state: TrustState) throws(Problem) -> [Certificate] {
        if let fingerprint = FingerprintText.whole(text) {
            guard let record = state.certificateEntry(presented: fingerprint),
                let certificate = try? Certificate(der: record.certificate)
            else {
                throw .notFound(
                    "the trust store has no certificate with this fingerprint; send the certificate itself to check it against the trusted CAs"
                )
            }
            return [certificate]
        }
        do throws(CertificateFile.Flaw) {
            return try CertificateFile(sent: text).certificates
        } catch {
            throw .badRequest("Invalid certificate material: \(error)")
        }
    }
}
