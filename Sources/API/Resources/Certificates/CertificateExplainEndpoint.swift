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
        .post("/1.0/certificates/explain", document, reading: Request.init) {
            (exchange, request) async throws(Problem) in
            let chain = try request.certificates(in: exchange.state)
            guard let leaf = chain.first else { throw .field("certificate", "does not contain a certificate") }
            let view = exchange.view
            let member = exchange.member
            return try await exchange.list {
                let freshness = member.freshness(of: view)
                return CertificateExplainer.explain(
                    leaf, sent: Array(chain.dropFirst()), in: view.tokens, now: member.time.roughSeconds
                )
                .judged(byMemberFresh: freshness.isFresh, ageMilliseconds: freshness.ageMilliseconds).json
            }
        }
    ]

    private static let stepSchema: Schema = .component(
        "ExplanationStep", "One check of a token or a certificate.",
        [
            .required("check", .string),
            .required("outcome", .values(["pass", "fail", "skipped"])),
            .required("detail", .string),
            .optional("hint", .string, "The likely cause, or what to do."),
        ])

    /// The JSON of an `Explanation`.
    static let explanationSchema: Schema = .component(
        "Explanation", "The checks that led to accepting or rejecting a credential.",
        [
            .required("valid", .boolean),
            .optional("reason", .string, "The rejection reason."),
            .required("steps", .array(stepSchema)),
        ])

    private static let document = EndpointDocument(
        id: "explainCertificate", tag: .certificates, result: explanationSchema,
        summary: "Explain why a client certificate is accepted or rejected: each check in order, and the likely cause",
        body: [
            .required(
                "certificate", .string,
                "The certificate as PEM (followed by any intermediates that the client sends) or base64-encoded DER, or the fingerprint of a trusted certificate."
            )
        ])

    struct Request {
        let text: String

        init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
            text = try reader.string("certificate", min: 1, max: CertificateBody.certificateBytesMax)
        }

        func certificates(in state: TrustState) throws(Problem) -> [Certificate] {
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
}
