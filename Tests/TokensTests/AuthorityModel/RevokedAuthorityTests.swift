import Crypto
import Testing
import Tokens
import TrustStore

@testable import Cluster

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

    @Test("a CA that is revoked after its removal cannot get a trust store entry")
    mutating func revokedAfterRemoval() throws {
        pki.cluster.remove(pki.issuingCertificate, isForced: true)
        _ = pki.cluster.revoke(fileOf: pki.issuingCertificate)
        #expect(pki.cluster.view.refusal(ofEntry: renewed) != nil)
    }

    @Test("a revocation reaches through two CAs that certify each other")
    mutating func ring() throws {
        let cross = try pki.issuing.issue(to: pki.root, serial: 4, validity: TwoTiers.validity, isAuthority: true)
        pki.cluster.trust(cross, as: "cross", overdue: .warn)
        pki.cluster.remove(pki.rootCertificate, isForced: true)
        #expect(try pki.refusal(of: 9) == nil)
        _ = pki.cluster.revoke("cross")
        #expect(try pki.refusal(of: 9) == .certificateRevoked)
    }

    @Test("a restore revokes a CA that was listed as compromised under a certificate that the backup lacks")
    mutating func restore() throws {
        var restored = pki
        let backup = restored.cluster.view.state
        pki.cluster.trust(renewed, as: "new", overdue: .warn)
        try listByRoot(revoked: [3], compromised: [3])
        let comparison = RevocationComparison(
            before: backup, after: pki.cluster.view.state, sinceIndex: backup.lastCommandIndex)
        for missing in comparison.missing(in: backup, now: pki.cluster.now) {
            guard case .changes(let changes, _) = missing.remedy else { continue }
            for change in changes { restored.cluster.apply(change) }
        }
        #expect(try restored.refusal(of: 9) == .certificateRevoked)
    }

    @Test("a forced removal of a revoked root does not release the CA below it")
    mutating func revokedRoot() throws {
        _ = pki.cluster.revoke("root")
        pki.cluster.remove(pki.rootCertificate, isForced: true)
        #expect(try pki.refusal(of: 9) == .certificateRevoked)
    }

    @Test("revoking a root that is not trusted names the CA below it, which keeps working")
    mutating func untrustedRoot() throws {
        pki.cluster.remove(pki.rootCertificate, isForced: true)
        let plans = pki.cluster.revoke(fileOf: pki.rootCertificate)
        #expect(
            try pki.refusal(of: 9) == nil
                && plans.flatMap(\.stillWorks).map(\.id) == [pki.issuingCertificate.fingerprint])
    }

    @Test("a client's self-signed certificate can be replaced with the same key, but its key cannot become a CA")
    mutating func selfSignedClient() throws {
        let kiosk = try ModelSigner("kiosk")
        let own = try [1, 2].map {
            try kiosk.issue(to: kiosk, serial: $0, validity: TwoTiers.validity, isAuthority: true)
        }
        pki.cluster.enter(own[0], as: "kiosk")
        _ = pki.cluster.revoke("kiosk")
        let areAdded = [pki.cluster.enter(own[1], as: "renewed"), pki.cluster.trust(own[1], as: "kiosk CA")]
        #expect(areAdded == [true, false] && pki.cluster.view.refusal(of: own[1], at: pki.cluster.now) == nil)
    }

    @Test("the name of a CA that was revoked and removed at level 8 is rejected with any key, until its key is stored")
    func previousLevel() throws {
        var ca = try OneAuthority(featureLevel: 8)
        let rekeyed = try ModelSigner("office", seed: 1)
        let new = try rekeyed.issue(to: rekeyed, serial: 1, validity: TwoTiers.validity, isAuthority: true)
        _ = ca.cluster.revoke("office")
        ca.cluster.remove(ca.certificate)
        ca.cluster.apply(RaiseFeatureLevel(9))
        var areAdded = [ca.certificate, new].map { ca.cluster.trust($0, as: "again") }
        _ = ca.cluster.revoke(fileOf: ca.certificate)
        areAdded += [ca.certificate, new].map { ca.cluster.trust($0, as: "again") }
        #expect(areAdded == [false, false, false, true])
    }
}
