import Crypto
import HashTreeCollections
import Testing
import TrustStore

@testable import Tokens

@Suite("CRLs for CAs only, and with long serial numbers")
struct UnusualRevocationListTests {
    private var pki: TwoTiers

    init() throws {
        pki = try TwoTiers()
        pki.cluster.trust(pki.rootCertificate, as: "root")
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        try pki.cluster.importList(
            pki.root.list(number: 1, validity: TwoTiers.validity, only: .authorities), of: pki.rootCertificate)
        try pki.cluster.importList(pki.issuing.list(number: 1, validity: TwoTiers.validity), of: pki.issuingCertificate)
    }

    @Test("a root's CRL for CAs is healthy, revokes an issuing CA, and vouches for no client of the root")
    mutating func authoritiesOnly() throws {
        #expect([pki.rootCertificate, pki.issuingCertificate].map(pki.problems) == [[], []])
        #expect(try pki.refusal(of: 9) == nil)
        #expect(try pki.refusal(of: 9, from: pki.root) == .crlOverdue)
        #expect(
            pki.cluster.status(of: pki.rootCertificate)?.limits.contains {
                $0.detail.contains("that it issued itself are rejected")
            } == true)
        try pki.cluster.importList(
            pki.root.list(number: 2, validity: TwoTiers.validity, revoked: [2], only: .authorities),
            of: pki.rootCertificate)
        #expect(try pki.refusal(of: 9) == .certificateRevoked)
    }

    @Test("a CRL for end entities is enforced together with the CRL for CAs, whatever their numbers")
    mutating func bothKinds() throws {
        let forUsers = try pki.root.list(number: 0, validity: TwoTiers.signed(after: -10), revoked: [8], only: .users)
        #expect(try pki.cluster.importList(forUsers, of: pki.rootCertificate))
        #expect(try [8, 9].map { try pki.refusal(of: $0, from: pki.root) } == [.certificateRevoked, nil])
        #expect(try pki.refusal(of: 9) == nil)
    }

    @Test("a serial number of 21 octets is revoked or held, and its neighbor is not")
    mutating func longSerial() throws {
        let list = try pki.issuing.list(number: 2, validity: TwoTiers.validity, revoked: [-1], onHold: [-3])
        try pki.cluster.importList(list, of: pki.issuingCertificate)
        #expect(try [-1, -2, -3].map { try pki.refusal(of: $0) } == [.certificateRevoked, nil, .certificateRevoked])
    }
}
