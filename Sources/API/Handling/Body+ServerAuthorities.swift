import Bodies
import Crypto
import Intake

extension Body {
    /// Reads the CA certificates that verify an external server, in DER format. An empty string gives an empty list.
    func serverAuthorities(_ field: KeyPath<Declaration, OptionalField<String>>) throws(Problem) -> [[UInt8]]? {
        guard let text: String = self[dynamicMember: field] else { return nil }
        do throws(CertificateFile.Flaw) {
            return text.isEmpty ? [] : try CertificateFile(sent: text).certificates.map(\.der)
        } catch {
            throw problem(field, "must be a CA certificate in PEM format: \(error)")
        }
    }
}
