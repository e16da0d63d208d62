import Crypto
import HashTreeCollections
import Testing
import TrustStore

@testable import Tokens

@Suite("CRLs for CAs only, with long serial numbers, and of a restored CA")
struct UnusualRevocationListTests {
    private var pki: TwoTiers

    init() throws {
        pki = try TwoTiers()
        pki.cluster.trust(pki.rootCertificate, as: "root")
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        try pki.cluster.importList(
            pki.root.list(number: 1, validity: TwoTiers.validity, only: .authorities), of: pki.rootCertificate)
        try importIssuing(5, after: 0, [7, 8])
    }

    @discardableResult private mutating func importIssuing(
        _ number: Int, after seconds: Int64, _ revoked: Set<Int>, from source: RevocationListImport.Source = .request
    ) throws -> Bool {
        let list = try pki.issuing.list(number: number, validity: TwoTiers.signed(after: seconds), revoked: revoked)
        return try pki.cluster.importFile([list], of: pki.issuingCertificate, from: source) != nil
    }

    private func revoked() throws -> [Int] { try [7, 8, 9].filter { try pki.refusal(of: $0) == .certificateRevoked } }

    @Test("a first CRL for CAs stops no clients by a scheduled fetch, and none of a lone CA without --moved")
    func firstListForAuthorities() throws {
        var pki = try TwoTiers()
        let list = try pki.root.list(number: 1, validity: TwoTiers.validity, only: .authorities)
        pki.cluster.trust(pki.rootCertificate, as: "root")
        #expect(try !pki.cluster.importList(list, of: pki.rootCertificate))
        var moved = pki
        #expect(try moved.cluster.importFile([list], of: pki.rootCertificate, from: .movedList) != nil)

        pki.cluster.apply(ChangeAuthority(fingerprint: pki.rootCertificate.fingerprint, overdue: .warn))
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        #expect(try pki.cluster.importFile([list], of: pki.rootCertificate, from: .storedURL) == nil)
        #expect(try pki.refusal(of: 9) == nil)
        try pki.cluster.importList(pki.issuing.list(number: 1, validity: TwoTiers.validity), of: pki.issuingCertificate)
        #expect(try pki.cluster.importFile([list], of: pki.rootCertificate, from: .storedURL) != nil)
        #expect(try pki.refusal(of: 9) == nil)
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

    @Test("only an import replaces a CRL for CAs, with a warning, and only --moved replaces a CRL for clients")
    mutating func otherKind() throws {
        let forUsers = try pki.root.list(number: 2, validity: TwoTiers.validity, only: .users)
        let forAuthorities = try pki.root.list(number: 3, validity: TwoTiers.validity, revoked: [2], only: .authorities)
        #expect(try pki.cluster.importFile([forUsers], of: pki.rootCertificate, from: .storedURL) == nil)
        let root = pki.rootCertificate
        let effects = try pki.effects { try $0.importList(forUsers, of: root) }
        #expect(effects.contains { !$0.isNote && $0.text.contains("replaces its CRL for CA certificates") })
        #expect(try pki.cluster.importFile([forAuthorities], of: pki.rootCertificate) == nil)
        let both = try pki.cluster.importFile([forUsers, forAuthorities], of: pki.rootCertificate)
        #expect(both?.contents.isForUsersOnly == true && both?.omission == .otherKind)
    }

    @Test("a complete CRL replaces a CRL for CAs whatever its number, but an older one undoes no revocation")
    mutating func separateNumbers() throws {
        let forAuthorities = try pki.root.list(
            number: 9, validity: TwoTiers.signed(after: 10), revoked: [2], only: .authorities)
        #expect(try pki.cluster.importList(forAuthorities, of: pki.rootCertificate))
        let older = try pki.root.list(number: 2, validity: TwoTiers.signed(after: -3_600))
        #expect(try pki.cluster.importFile([older], of: pki.rootCertificate, from: .storedURL) == nil)
        #expect(try pki.cluster.importList(older, of: pki.rootCertificate))
        #expect(try pki.refusal(of: 9, from: pki.root) == nil)
        #expect(try pki.refusal(of: 9) == .certificateRevoked)
    }

    @Test("a first file with both kinds keeps the CRL for end entities, as in 0.7.0")
    func bothKindsFirst() throws {
        var other = try TwoTiers()
        other.cluster.trust(other.rootCertificate, as: "root", overdue: .warn)
        other.cluster.trust(other.issuingCertificate, as: "issuing")
        let lists = try [ModelSigner.Kind.users, .authorities].map {
            try other.root.list(number: 1, validity: TwoTiers.validity, revoked: $0 == .users ? [9] : [], only: $0)
        }
        try other.cluster.importFile(lists, of: other.rootCertificate)
        #expect(try other.refusal(of: 9, from: other.root) == .certificateRevoked)
    }

    @Test("a serial number of 21 octets is revoked, and its neighbor is not")
    mutating func longSerial() throws {
        #expect(try importIssuing(6, after: 1, [-1]))
        #expect(try pki.refusal(of: -1) == .certificateRevoked)
        #expect(try pki.refusal(of: -2) == nil)
    }

    @Test("a restored CA continues with lower numbers, and its lost revocations last until it repeats them")
    mutating func restored() throws {
        #expect(try !importIssuing(2, after: 10, [7], from: .storedURL))
        #expect(try importIssuing(2, after: 10, [7], from: .restoredAuthority))
        #expect(try importIssuing(3, after: 20, [9], from: .storedURL))
        #expect(try revoked() == [8, 9])
        #expect(
            pki.cluster.status(of: pki.issuingCertificate)?.limits.contains { $0.detail.contains("keeps 1 revocation") }
                == true)
        #expect(try !importIssuing(5, after: 0, [7, 8]), "the CRL from before the restore is older")

        #expect(try importIssuing(4, after: 30, [8, 9]))
        #expect(try importIssuing(5, after: 40, [9]))
        #expect(try revoked() == [9])
    }

    @Test("neither an old file nor another kind of CRL counts as that of a restored CA")
    mutating func replay() throws {
        #expect(try !importIssuing(2, after: -10, [], from: .restoredAuthority))
        let forAuthorities = try pki.issuing.list(number: 6, validity: TwoTiers.signed(after: 9), only: .authorities)
        #expect(
            try pki.cluster.importFile([forAuthorities], of: pki.issuingCertificate, from: .restoredAuthority) == nil)
        #expect(try revoked() == [7, 8])
    }
}
