import Bodies
import Crypto
import Intake
import JOSE
import TrustStore

/// The body of POST, PUT and PATCH of a certificate. Null, and for texts the empty one, count as absent.
struct CertificateBody {
    let name: String?
    let type: String?
    let isRestricted: Bool?
    let projects: [String]?
    let summary: String?
    /// PEM, or base64 of the DER.
    let certificate: String?

    init(_ entry: Body<CertificateEntryFields>) {
        (name, type, certificate) = (entry.name?.unlessEmpty, entry.type?.unlessEmpty, entry.certificate?.unlessEmpty)
        (isRestricted, projects, summary) = (entry.restricted, entry.projects, entry.description)
    }

    /// Nil for an unknown type.
    var typeOfNewEntry: TrustedCertificateType? { type.map(TrustedCertificateType.init) ?? .client }

    /// The certificate in the body, if there is one, fit to be trusted.
    func parsedCertificate(at now: Int64) throws(Problem) -> Certificate? {
        guard let certificate else { return nil }
        let parsed = try PastedCertificate.parse(certificate) { (file) throws(CertificateFile.Flaw) in try file.client() }
        return try CertificateFitness.checked(parsed, at: now)
    }
}

/// What a certificate must be to enter the trust store.
enum CertificateFitness {
    static let rsaBitsMin = 2048

    static func checked(_ certificate: Certificate, at now: Int64) throws(Problem) -> Certificate {
        guard now >= certificate.notBeforeAt else { throw .badRequest("The provided certificate isn't valid yet") }
        guard now <= certificate.notAfterAt else { throw .badRequest("The provided certificate is expired") }
        guard certificate.der.count <= StateLimits.blobBytesMax else {
            throw .badRequest("Invalid certificate material: it is larger than \(StateLimits.blobBytesMax) bytes")
        }
        let key: PublicKey
        do throws(CryptoError) {
            key = try certificate.publicKey
        } catch {
            throw .badRequest("Invalid certificate material: its key cannot be used: \(error)")
        }
        try check(key)
        return certificate
    }

    static func check(_ key: PublicKey) throws(Problem) {
        guard case .rsa(let bits) = key.type else { return }
        guard bits >= rsaBitsMin else { throw .badRequest("RSA key is too weak (minimum of \(rsaBitsMin)bit)") }
        guard SignatureAlgorithm.rsaBits.contains(bits) else {
            throw .badRequest("Invalid certificate material: RSA keys may have \(SignatureAlgorithm.rsaBits.lowerBound) to \(SignatureAlgorithm.rsaBits.upperBound) bits")
        }
    }
}
