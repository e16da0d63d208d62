import Crypto
import Testing

@testable import Commands

@Suite("CRL files on the command line")
struct RevocationListArgumentTests {
    @Test("a private key in the same file as a CRL is not sent")
    func privateKey() throws {
        let key = try PrivateKey.generate(.p256)
        var template = CertificateTemplate(commonName: "office", notBeforeAt: 0, notAfterAt: 9)
        template.isAuthority = true
        let authority = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
        let draft = RevocationListDraft(number: 1, thisUpdateAt: 0, nextUpdateAt: 9, serials: [[1]])
        let list = PEM.encode(label: "X509 CRL", try draft.signed(by: key, issuer: authority))
        let file = Array((authority.pem + FileArgument.pem(key) + list).utf8)
        #expect(try RevocationListArgument.withoutPrivateKey(file, from: "ca.pem") == Array(list.utf8))
        let damaged = Array(PEM.encode(label: "X509 CRL", [1, 2, 3]).utf8)
        #expect(try RevocationListArgument.withoutPrivateKey(file + damaged, from: "ca.pem") == list.utf8 + damaged)
        #expect(throws: CommandFailure.self) {
            try RevocationListArgument.withoutPrivateKey(Array(FileArgument.pem(key).utf8), from: "ca.key")
        }
    }
}
