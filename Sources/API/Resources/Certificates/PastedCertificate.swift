import Crypto
import Intake

/// A certificate in a request body: PEM, optionally with a chain or surrounding text, or base64-encoded DER or PKCS #7.
enum PastedCertificate {
    /// - Parameter choose: Selects the certificate if the text contains several.
    static func parse(
        _ text: String, _ choose: (CertificateFile) throws(CertificateFile.Flaw) -> Certificate
    ) throws(Problem) -> Certificate {
        try checked(choose) { () throws(CertificateFile.Flaw) in try CertificateFile(sent: text) }
    }

    /// Each CA follows its issuers.
    static func authorityChain(_ text: String) throws(Problem) -> [Certificate] {
        func choose(_ file: CertificateFile) throws(CertificateFile.Flaw) -> [Certificate] { try file.authorityChain() }
        return try checked(choose) { () throws(CertificateFile.Flaw) in try CertificateFile(sentChain: text) }
    }

    private static func checked<Choice>(
        _ choose: (CertificateFile) throws(CertificateFile.Flaw) -> Choice,
        from read: () throws(CertificateFile.Flaw) -> CertificateFile
    ) throws(Problem) -> Choice {
        let file: CertificateFile
        do throws(CertificateFile.Flaw) {
            file = try read()
        } catch .holdsOther(_, hasPrivateKey: true) {
            throw keyRefusal
        } catch {
            throw refusal(error)
        }
        guard !file.holdsPrivateKey else { throw keyRefusal }
        do throws(CertificateFile.Flaw) { return try choose(file) } catch { throw refusal(error) }
    }

    private static func refusal(_ flaw: CertificateFile.Flaw) -> Problem {
        .badRequest("Invalid certificate material: \(flaw)")
    }

    /// The message does not echo any of the input.
    private static let keyRefusal = Problem.badRequest(
        "Invalid certificate material: it includes a private key. Generate a new key, because this one has left its owner's machine, and send only the certificate"
    )
}
