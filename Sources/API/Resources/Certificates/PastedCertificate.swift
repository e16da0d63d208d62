import Crypto
import Intake

/// A certificate in a request's body: PEM with a chain or words around it, or base64 of DER or PKCS #7.
enum PastedCertificate {
    /// - Parameter choose: which of several is meant.
    static func parse(
        _ text: String, _ choose: (CertificateFile) throws(CertificateFile.Flaw) -> Certificate
    ) throws(Problem) -> Certificate {
        let file: CertificateFile
        do throws(CertificateFile.Flaw) {
            file = try CertificateFile(sent: text)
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

    /// Nothing of what was sent is repeated.
    private static let keyRefusal = Problem.badRequest(
        "Invalid certificate material: it includes a private key. Generate a new key, because this one has left its owner's machine, and send only the certificate"
    )
}
