import Crypto
import Intake
import JOSE

/// Converts the text of one value in a configuration file to the type of its field.
enum ConfigurationScalar {
    static func read(_ text: String, _ name: String, _ type: ResourceField.ValueType) throws(CommandFailure)
        -> JSON
    {
        switch type {
        case .boolean:
            guard let flag = Bool(text.lowercased()) else { throw .usage("\(name) must be true or false") }
            return .bool(flag)
        case .integer:
            guard let number = Int64(text) else { throw .usage("\(name) must be a whole number") }
            return .integer(number)
        case .seconds:
            if let number = Int64(text) { return .integer(number) }
            return .integer(try Lifetime.seconds(text, option: name))
        case .choice(let choices):
            guard let choice = choices.first(where: { $0.lowercased() == text.lowercased() }) else {
                throw .usage("\(name) must be \(choices.joined(separator: " or "))")
            }
            return .string(choice)
        case .certificate, .certificateBundle:
            return .string(try canonicalPEM(text, name, allowsSeveral: type == .certificateBundle))
        default: return .string(text)
        }
    }

    private static func canonicalPEM(_ text: String, _ name: String, allowsSeveral: Bool) throws(CommandFailure)
        -> String
    {
        guard !text.contains("PRIVATE KEY-----") else {
            throw .usage("\(name) contains a private key; remove it, because this file must not contain secrets")
        }
        guard CertificateFile.revocationLists(in: Array(text.utf8)) == nil else {
            throw .usage("\(name) contains a CRL; remove it, and set crl_url or run `credence authority import-crl`")
        }
        let certificates: [Certificate]
        do throws(CertificateFile.Flaw) {
            certificates = try CertificateFile(sent: text).certificates
        } catch {
            throw .usage("\(name) must be a certificate in PEM format: \(error)")
        }
        guard allowsSeveral || certificates.count == 1 else {
            throw .usage("\(name) must contain exactly one certificate")
        }
        return certificates.map { PEM.encode(label: "CERTIFICATE", $0.der) }.joined()
    }
}
