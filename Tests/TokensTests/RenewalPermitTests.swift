import Crypto
import HashTreeCollections
import Testing
import Tokens
import TrustStore

/// `NobodyGainsByRenewalTests` covers the combinations. These are the limits, and the cases that it cannot generate.
@Suite("Forced, late and lost renewals")
struct RenewalPermitTests {
    private typealias Obstacle = CertificateRenewalRules.Obstacle

    private static func issued(throughRole: Bool = false) throws -> (RenewalWorld, Certificate) {
        var world = try RenewalWorld()
        let certificate: Certificate? = try world.issue("sensor", throughRole: throughRole)
        return (world, try #require(certificate))
    }

    private static func forced(_ certificate: Certificate, in world: inout RenewalWorld) throws -> Certificate {
        let next: Certificate? = try world.renew(certificate, isForced: true)
        return try #require(next)
    }

    @Test("forced renewals are limited, and removing the entry revokes every certificate that they left")
    func forcedRenewals() throws {
        var (world, first) = try Self.issued()
        var all: [Certificate] = [first]
        for _ in 0..<CertificateRenewalRules.forcedRenewalsMax {
            first = try Self.forced(first, in: &world)
            all.append(first)
        }
        #expect(throws: Obstacle.tooOften) { try world.permit(first, isForced: true) }

        var removed: RenewalWorld = world
        let record = try #require(world.entry(of: first))
        for change in world.history.view.removal(of: record, expecting: nil) { removed.history.apply(change) }
        #expect(removed.history.state.broadRevocations.values.count { $0.target.kind == .certificate } == all.count)

        world.allowRenewal(afterExpiry: 1)
        world.history.now += RenewalWorld.lifetime + 1
        _ = try Self.forced(first, in: &world)
        #expect(world.history.state.issuedCertificates.count == 2)
    }

    @Test("the history stays bounded through many CA rotations")
    func manyRotations() throws {
        var (world, current) = try Self.issued()
        for _ in 0..<20 {
            try world.rotate()
            try world.rotate()
            let next: Certificate? = try world.renew(current)
            current = try #require(next)
        }
        try world.history.restart()
        #expect(world.entry(of: current)?.history?.recentFingerprints.count == 17)
    }

    @Test("an expired certificate can renew until the configured second, and revoking its owner prevents that")
    func afterExpiry() throws {
        var (world, certificate) = try Self.issued()
        let seconds: Int64 = 20 * 86_400
        world.allowRenewal(afterExpiry: seconds)
        world.history.now = certificate.notAfterAt + seconds
        world.history.apply(ForgetIssuedCertificates())
        #expect(world.history.state.issuedCertificates.isEmpty && world.entry(of: certificate) == nil)

        var late = world
        var revoked = world
        late.history.now += 1
        #expect(throws: Obstacle.expired) { try late.permit(certificate) }
        var plan = AccessRevocation(of: .holder("sensor"), extent: .ownAndDescendants)
        for action in plan.nextRound(in: revoked.history.view, at: revoked.history.now) {
            revoked.history.apply(action.change)
        }
        #expect(throws: Obstacle.revoked) { try revoked.permit(certificate) }

        let next: Certificate? = try world.renew(certificate)
        #expect(world.entry(of: certificate) == nil)
        certificate = try #require(next)
        #expect(world.entry(of: certificate) != nil)
    }

    @Test("a leaked CA key proves a renewal only if a restore brought that CA back, and only until it is deleted")
    func forgery() throws {
        var (world, first) = try Self.issued()
        let leaked: RenewalWorld.Authority = world.authority
        var thief: RenewalWorld = world
        first = try Self.forced(first, in: &thief)
        #expect(throws: Obstacle.unknown) { try world.permit(first) }

        var rotatedFirst: RenewalWorld = world
        try rotatedFirst.rotate()
        let backup: RenewalWorld = rotatedFirst
        rotatedFirst.restore(backup)
        #expect(rotatedFirst.formerAuthority?.certificate == leaked.certificate)
        #expect(throws: Obstacle.unknown) { try rotatedFirst.permit(first) }

        let earlier: RenewalWorld = world
        world.restore(earlier)
        #expect(try world.permit(first).cause == .restore)
        try world.rotate()
        try world.rotate()
        #expect(throws: Obstacle.unknown) { try world.permit(first) }
    }

    @Test("a superseded certificate that is trusted again cannot be made renewable")
    func supersededEntry() throws {
        var (world, first) = try Self.issued()
        let second: Certificate = try Self.forced(first, in: &world)
        world.history.apply(RemoveCertificate(fingerprint: second.fingerprint, expectedVersion: nil))
        world.history.apply(
            NewCertificate(fingerprint: first.fingerprint, certificate: first.der, type: .client, name: "again"))
        var change = ChangeCertificate(fingerprint: first.fingerprint)
        change.isRenewable = true
        world.history.apply(change)
        first = try Certificate(der: try #require(world.entry(of: first)).certificate)
        #expect(throws: Obstacle.notRenewable) { try world.permit(first, isForced: true) }
    }

    @Test("a role's current lifetime applies to each renewal, also to one that was signed before the change")
    func roleLifetime() throws {
        var (world, certificate) = try Self.issued(throughRole: true)
        let permit: RenewalPermit = try world.permit(certificate, isForced: true)
        let long: Certificate = try world.sign(permit)
        var shortening = PutRole(name: "plant")
        shortening.secondsMax = 3_600
        world.history.apply(shortening)
        world.history.apply(permit.change(to: long))
        #expect(world.entry(of: long) == nil)
        certificate = try Self.forced(certificate, in: &world)
        #expect(certificate.notAfterAt == world.history.now + 3_600)
    }
}
