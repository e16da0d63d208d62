import Crypto
import Testing
import Tokens
import TrustStore

@Suite("A revoked CA stays revoked under every certificate")
struct RevokedAuthorityTests {
    private var pki: TwoTiers
    /// A second certificate of the issuing CA.
    private let renewed: Certificate

    init() throws {
        pki = try TwoTiers()
        let later = TwoTiers.start...TwoTiers.start + 900 * TwoTiers.day
        renewed = try pki.root.issue(to: pki.issuing, serial: 3, validity: later, isAuthority: true)
        pki.cluster.trust(pki.rootCertificate, as: "root", overdue: .warn)
        pki.cluster.trust(pki.issuingCertificate, as: "old", overdue: .warn)
    }

    private mutating func listByRoot(revoked: Set<Int> = [], compromised: Set<Int> = []) throws {
        let list = try pki.root.list(number: 1, validity: TwoTiers.validity, revoked: revoked, compromised: compromised)
        try pki.cluster.importList(list, of: pki.rootCertificate)
    }

    @Test("removing the revoked certificate right after a renewal lets no client in, but an undo does")
    mutating func renewal() throws {
        pki.cluster.trust(renewed, as: "new")
        _ = pki.cluster.revoke("old")
        let isRemoved = pki.cluster.remove(pki.issuingCertificate)
        #expect(try isRemoved && pki.refusal(of: 9) == .certificateRevoked)
        pki.cluster.undoRevocations(of: pki.issuingCertificate)
        #expect(try pki.refusal(of: 9) == nil)
    }

    @Test("a certificate that is not stored revokes its CA, and only existing entries of its clients keep working")
    mutating func entries() throws {
        pki.cluster.enter(try pki.client(8), as: "kiosk")
        pki.cluster.enter(pki.issuingCertificate, as: "the CA itself")
        _ = pki.cluster.revoke(fileOf: renewed)
        #expect(try [8, 9].map { try pki.refusal(of: $0) } == [nil, .certificateRevoked])
        #expect(pki.cluster.view.refusal(of: pki.issuingCertificate, at: pki.cluster.now) == .certificateRevoked)
        let view = pki.cluster.view
        for refusal in try [pki.client(9), renewed].map(view.refusal(ofEntry:)) + [
            view.refusal(ofAuthority: renewed, in: view)
        ] {
            #expect(refusal?.contains("credence revoke undo") == true)
        }
    }

    @Test("only a compromise reaches the CA's other certificates, and no removal ends it", arguments: [false, true])
    mutating func listedByParent(isCompromised: Bool) throws {
        pki.cluster.trust(renewed, as: "new", overdue: .warn)
        try listByRoot(revoked: [2], compromised: isCompromised ? [2] : [])
        for removed in [pki.issuingCertificate, pki.rootCertificate] {
            #expect(try (pki.refusal(of: 9) != nil) == isCompromised)
            pki.cluster.remove(removed, isForced: true)
        }
        #expect(try (pki.refusal(of: 9) != nil) == isCompromised)
    }

    @Test("a listed certificate admits no client after its issuer and the CA's other certificate are removed")
    mutating func listedBesideRenewal() throws {
        pki.cluster.trust(renewed, as: "new", overdue: .warn)
        try listByRoot(revoked: [2])
        pki.cluster.remove(pki.rootCertificate, isForced: true)
        #expect(try pki.refusal(of: 9) == nil)
        pki.cluster.remove(renewed)
        #expect(try pki.refusal(of: 9) != nil)
    }

    @Test("removing a superseded certificate does not revoke a CA whose other certificate has expired")
    mutating func supersededBesideExpired() throws {
        let short = TwoTiers.start...TwoTiers.start + 9
        pki.cluster.trust(
            try pki.root.issue(to: pki.issuing, serial: 4, validity: short, isAuthority: true), as: "first")
        try listByRoot(revoked: [2])
        pki.cluster.history.now += 60
        pki.cluster.remove(pki.issuingCertificate)
        let isAdded = pki.cluster.trust(renewed, as: "new", overdue: .warn)
        #expect(isAdded)
    }

    @Test("a certificate that a removed CA lists cannot be added without that CA")
    mutating func listedByRemovedParent() throws {
        try listByRoot(revoked: [2])
        for removed in [pki.issuingCertificate, pki.rootCertificate] { pki.cluster.remove(removed, isForced: true) }
        let areAdded = [pki.issuingCertificate, renewed].map { pki.cluster.trust($0, as: "again") }
        #expect(areAdded == [false, true])
    }

    @Test("the name of a CA that was revoked and removed at level 8 is rejected with any key, until an undo")
    func previousLevel() throws {
        var ca = try OneAuthority(featureLevel: 8)
        let rekeyed = try ModelSigner("office", seed: 1)
        let new = try rekeyed.issue(to: rekeyed, serial: 1, validity: TwoTiers.validity, isAuthority: true)
        _ = ca.cluster.revoke("office")
        ca.cluster.remove(ca.certificate)
        ca.cluster.apply(RaiseFeatureLevel(9))
        var areAdded = [ca.certificate, new].map { ca.cluster.trust($0, as: "again") }
        ca.cluster.undoRevocations(ofFormerAuthority: new)
        areAdded += [ca.certificate, new].map { ca.cluster.trust($0, as: "again") }
        #expect(areAdded == [false, false, false, true])
    }
}
