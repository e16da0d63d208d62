import Crypto
import Testing

@Suite("Certificate expiry time")
struct CertificateEndTests {
    /// The time encoding changes from UTCTime to GeneralizedTime in 2050.
    @Test(
        "the time parsed from the DER bytes matches OpenSSL's",
        arguments: [
            0, 951_782_399, 951_782_400, 1_709_164_800, 1_798_761_599, 2_524_607_999, 2_524_608_000, 4_107_542_400,
            32_503_679_999,
        ] as [Int64])
    func agrees(end: Int64) throws {
        let key = try PrivateKey.generate(.p256)
        let certificate = try Certificate.issue(
            CertificateTemplate(commonName: "c", notBeforeAt: 0, notAfterAt: end), publicKey: key.publicKey,
            issuer: nil, key: key)
        #expect(certificate.notAfterAt == end && CertificateEnd.seconds(ofDER: certificate.der) == end)
    }

    @Test("a truncated certificate has no expiry time")
    func malformed() throws {
        let key = try PrivateKey.generate(.p256)
        let der = try Certificate.issue(
            CertificateTemplate(commonName: "c", notBeforeAt: 0, notAfterAt: 9), publicKey: key.publicKey, issuer: nil,
            key: key
        ).der
        for count in 0..<der.count { #expect(CertificateEnd.seconds(ofDER: Array(der.prefix(count))) == nil) }
    }
}
