import Intake
import Notation

@testable import API
@testable import Crypto

enum CertificateTargets {
    static func forwarded(_ input: [UInt8]) {
        guard let der: [UInt8] = ForwardedCertificate.der(in: input[...]) else { return }
        let value: [UInt8] = Array(Base64.encode(der).utf8)
        require(ForwardedCertificate.der(in: value[...]) == der, "the certificate does not round-trip")
    }

    static func pem(_ input: [UInt8]) {
        _ = (try? CertificateFile(sent: input.text).client(), try? KeyFile.key(sent: input.text))
        _ = (try? RequestFile.pem(input), try? PublicKeyFile(input), try? CertificateRequest(text: input.text))
        guard let blocks: [PEM.Block] = try? PEM.decode(input) else { return }
        require(blocks.count <= PEM.blocksMax, "there are too many blocks")
        let text: String = blocks.map { PEM.encode(label: $0.label, $0.bytes) }.joined()
        require((try? PEM.decode(text))?.map(\.bytes) == blocks.map(\.bytes), "the blocks do not round-trip")
    }

    static func revocationList(_ input: [UInt8]) {
        let decoded: [UInt8] = RevocationListEncoding.derOrPEM(input)
        let isList: Bool = UnverifiedRevocationList(decoded) != nil
        require(!(isList && RevocationListFile.isOCSPResponse(decoded)), "a CRL is taken for an OCSP response")
        if isList { requireSameEntries(decoded) }
        guard RevocationListFile.isDER(decoded) else { return }
        require(
            RevocationListEncoding.derOrPEM(Array(Base64.encode(decoded).utf8)) == decoded, "base64 does not round-trip"
        )
    }

    /// Taking the ordinary entries out of a CRL must not change what is read.
    private static func requireSameEntries(_ der: [UInt8]) {
        func serials(_ der: [UInt8], adding taken: RevocationEntries.Builder) -> RevocationEntries? {
            let list = try? RevocationList(decoding: der, adding: taken, hash: [], issuesToUsersOnly: false)
            return list?.entries
        }
        let plain = PlainRevocationEntries(der)
        require(
            serials(plain.remainder, adding: plain.serials) == serials(der, adding: RevocationEntries.Builder()),
            "OpenSSL reads other entries")
    }

    /// Credence reads a few fields without OpenSSL. If both read a field, they must agree.
    static func der(_ input: [UInt8]) {
        _ = (UnverifiedRevocationList(input), PKCS12.isLikely(input), try? CertificateRequest(der: input))
        _ = (ECDSASignatureEncoding.raw(fromDER: input.span, byteCount: 64), try? PublicKey(spki: input))
        let end = CertificateEnd.seconds(ofDER: input)
        let serial = SerialNumber.octets(ofCertificate: input)
        guard let certificate = try? Certificate(der: input) else { return }
        require(end == nil || end == certificate.notAfterAt, "OpenSSL reads another expiry")
        require(serial == nil || serial == certificate.serial, "OpenSSL reads another serial number")
        _ = (certificate.dnsNames, certificate.subjectCommonName, certificate.issuerName, certificate.issuerIdentity)
        _ = (certificate.revocationListPoints, certificate.constrainsIssued, try? certificate.publicKey)
        _ = (certificate.isSelfSigned, certificate.twin(issuer: certificate))
    }
}
