import Crypto
import Testing
import TrustStore

@testable import Tokens

@Suite("What an operator is told about a renewed CA")
struct RenewedAuthorityTests {
    private var pki: TwoTiers
    private let later = TwoTiers.start...TwoTiers.start + 4_000 * TwoTiers.day

    init() throws {
        pki = try TwoTiers()
        pki.cluster.trust(pki.rootCertificate, as: "old")
    }

    @Test("a renewal that every client can use reports nothing")
    mutating func plain() throws {
        let new = try pki.root.issue(to: pki.root, serial: 3, validity: later, isAuthority: true)
        let old = pki.rootCertificate
        try pki.cluster.importList(pki.root.list(number: 1, validity: TwoTiers.validity), of: old)
        #expect(pki.effects { $0.trust(new, as: "new") }.isEmpty)
        #expect(pki.effects { $0.remove(old) }.isEmpty)
    }

    @Test(
        "clients that name the old certificate are named when it is renewed, before it expires, and when it is removed",
        arguments: [IssuerReference.serialNumber, .keyIdentifier])
    mutating func dependentClients(reference: IssuerReference) throws {
        var previous = pki.root
        var renewed = pki.root
        if reference == .serialNumber { previous.namedSerial = 1 } else { renewed.keyIDLength = 16 }
        let old = pki.rootCertificate
        try pki.cluster.importList(previous.list(number: 1, validity: later), of: old)
        let new = try renewed.issue(to: renewed, serial: 3, validity: later, isAuthority: true)

        let notes = pki.effects { $0.trust(new, as: "new") }
        #expect(notes.map(\.isNote) == [true] && notes[0].text.contains(reference.rawValue))
        #expect(pki.problems(of: old) == [])
        pki.cluster.history.now = TwoTiers.validity.upperBound - TwoTiers.day
        #expect([old, new].map(pki.problems) == [[.dependentClients], []])
        #expect(try pki.refusal(of: 9, from: previous) == nil)

        let warnings = pki.effects { $0.remove(old) }
        #expect(warnings.map(\.isNote) == [true] && warnings[0].text.contains(reference.rawValue))
        #expect(try pki.refusal(of: 9, from: previous) == .unknownCertificate)
    }

    @Test(
        "a new key needs a CRL of its own if the old key had one, unless its policy is warn",
        arguments: [OverduePolicy.refuse, .warn], [false, true])
    mutating func newKey(policy: OverduePolicy, isOldRemovedFirst: Bool) throws {
        let rekeyed = try ModelSigner("root", seed: 1)
        let new = try rekeyed.issue(to: rekeyed, serial: 3, validity: later, isAuthority: true)
        let old = pki.rootCertificate
        try pki.cluster.importList(pki.root.list(number: 1, validity: TwoTiers.validity), of: old)
        if isOldRemovedFirst { pki.cluster.remove(old) }
        #expect(pki.effects { $0.trust(new, as: "new", overdue: policy) }.map(\.problem) == [.listMissing])
        pki.cluster.remove(old)
        #expect(try (pki.refusal(of: 9, from: rekeyed) == nil) == (policy == .warn))
        try pki.cluster.importList(rekeyed.list(number: 1, validity: TwoTiers.validity), of: new)
        #expect(try pki.problems(of: new) == [] && pki.refusal(of: 9, from: rekeyed) == nil)
    }

    @Test("a change that stops the clients of an untrusted namesake says so")
    mutating func untrustedNamesake() throws {
        let rekeyed = try ModelSigner("issuing", seed: 1)
        let new = try pki.root.issue(to: rekeyed, serial: 3, validity: later, isAuthority: true)
        pki.cluster.apply(ChangeAuthority(fingerprint: pki.rootCertificate.fingerprint, overdue: .warn))
        try pki.cluster.importList(pki.root.list(number: 1, validity: later), of: pki.rootCertificate)
        #expect(pki.effects { $0.trust(new, as: "new", overdue: .warn) }.isEmpty)
        try pki.cluster.importList(rekeyed.list(number: 1, validity: later), of: new)
        #expect(try pki.refusal(of: 9) == nil)

        let notes = pki.effects { $0.apply(ChangeAuthority(fingerprint: new.fingerprint, overdue: .refuse)) }
        #expect(try pki.refusal(of: 9) != nil)
        #expect(notes.contains { $0.isNote && $0.text.contains("with the subject of CA \"new\" are now rejected") })
    }

    @Test("an entry that names a removed CA certificate waits for the CA's first CRL")
    func entryOfRemovedCertificate() throws {
        var pki = try TwoTiers()
        var previous = pki.root
        previous.namedSerial = 9
        let client = try pki.client(7, of: previous)
        pki.cluster.trust(pki.rootCertificate, as: "new")
        pki.cluster.apply(
            NewCertificate(fingerprint: client.fingerprint, certificate: client.der, type: .client, name: "ann"))
        #expect(pki.cluster.view.refusal(of: client, at: pki.cluster.now) == nil)
        pki.cluster.apply(ChangeAuthority(fingerprint: pki.rootCertificate.fingerprint, listURL: "http://ca.example/1"))
        #expect(pki.cluster.view.refusal(of: client, at: pki.cluster.now) != nil)
        try pki.cluster.importList(pki.root.list(number: 1, validity: later), of: pki.rootCertificate)
        #expect(pki.cluster.view.refusal(of: client, at: pki.cluster.now) == nil)
    }

    @Test("a CA whose only chain passes twice through its root is reported as working")
    mutating func chainThroughCrossCertificate() throws {
        let partner = try ModelSigner("partner")
        var crossSigned = pki.root
        crossSigned.namedSerial = 4
        crossSigned.namedIssuer = partner.name
        var original = pki.root
        original.namedSerial = 1
        let issuing = try crossSigned.issue(to: pki.issuing, serial: 5, validity: later, isAuthority: true)
        try pki.cluster.trust(original.issue(to: partner, serial: 3, validity: later, isAuthority: true), as: "partner")
        try pki.cluster.trust(partner.issue(to: pki.root, serial: 4, validity: later, isAuthority: true), as: "cross")
        pki.cluster.trust(issuing, as: "issuing")
        #expect(try pki.cluster.view.refusal(of: pki.client(9), at: pki.cluster.now) == nil)
        #expect(pki.problems(of: issuing) == [])
        #expect(pki.cluster.status(of: issuing)?.acceptedUntil == TwoTiers.validity.upperBound)
    }

    @Test("an overdue CRL further up does not allow the removal of an issuing CA")
    mutating func removalBelowOverdueList() throws {
        let lowest = try ModelSigner("lowest")
        let certificate = try pki.issuing.issue(to: lowest, serial: 3, validity: later, isAuthority: true)
        pki.cluster.trust(pki.issuingCertificate, as: "middle", overdue: .warn)
        pki.cluster.trust(certificate, as: "lowest")
        try pki.cluster.importList(
            pki.root.list(number: 1, validity: TwoTiers.start...TwoTiers.start + 9), of: pki.rootCertificate)
        try pki.cluster.importList(pki.issuing.list(number: 1, validity: later), of: pki.issuingCertificate)
        try pki.cluster.importList(lowest.list(number: 1, validity: later), of: certificate)
        pki.cluster.history.now += 60
        #expect(
            pki.cluster.view.removal(ofAuthority: certificate.fingerprint, at: pki.cluster.now).successors.count == 1)
    }

    @Test("the advice to renew a CA repeats its restrictions")
    mutating func advice() throws {
        pki.cluster.apply(
            ChangeAuthority(
                fingerprint: pki.rootCertificate.fingerprint, isRestricted: true, projects: ["shop&co"], overdue: .warn)
        )
        pki.cluster.history.now = TwoTiers.validity.upperBound - TwoTiers.day
        let advice = pki.cluster.status(of: pki.rootCertificate)?.problems.first?.advice ?? ""
        #expect(advice.contains("`credence authority add FILE --restricted --project='shop&co' --crl-overdue warn`"))
    }

    @Test("an explanation passes the CRL check only if it was made, and suggests no edit of a missing entry")
    mutating func explanation() throws {
        let client = try pki.root.issue(
            to: ModelSigner("ann"), serial: 9, validity: TwoTiers.start...TwoTiers.start + 9, isAuthority: false)
        func step(_ check: CertificateExplanation.Check, in cluster: AuthorityCluster) -> CertificateExplanation.Step? {
            CertificateExplainer.explain(client, sent: [], in: cluster.view, now: cluster.now).steps.first {
                $0.check == check
            }
        }
        #expect(step(.crl, in: pki.cluster)?.outcome == .skipped)
        try pki.cluster.importList(pki.root.list(number: 1, validity: TwoTiers.validity), of: pki.rootCertificate)
        #expect(step(.crl, in: pki.cluster)?.outcome == .pass)
        try pki.cluster.importList(
            pki.root.list(number: 2, validity: TwoTiers.validity, revoked: [9]), of: pki.rootCertificate)
        #expect(step(.crl, in: pki.cluster)?.outcome == .fail)
        pki.cluster.history.now += 60
        #expect(step(.validity, in: pki.cluster)?.hint == "get a new certificate from \"root\"")
    }
}
