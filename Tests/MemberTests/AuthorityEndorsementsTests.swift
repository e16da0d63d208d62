import Crypto
import Testing

@testable import Cluster

@Suite("Endorsements of a new cluster CA")
struct AuthorityEndorsementsTests {
    @Test("a CA is trusted only through an unbroken chain from the join token's CA")
    func chain() throws {
        let now: Int64 = 1_800_000_000
        let authorities = try (0..<3).map { _ in try AuthorityRotation.generate(clusterID: "c", at: now) }
        func link(_ from: Int, _ to: Int) throws -> [[UInt8]] {
            let (issuer, key) = authorities[from]
            return [issuer.der, try AuthorityEndorsements.endorse(authorities[to].1.publicKey, by: issuer, key)]
        }
        func server(_ key: PublicKey, by number: Int) throws -> Certificate {
            try Founding.makeServerCertificate(
                key, named: .init(advertise: []), authority: authorities[number].0, authorities[number].1, now: now)
        }
        let shown = [try server(PrivateKey.generate(.p256).publicKey, by: 2), authorities[2].0]
        let first = authorities[0].0
        #expect(try AuthorityEndorsements(of: first.fingerprint, link(0, 1) + link(1, 2)).accepts(shown))
        let broken: [[[UInt8]]] = try [
            [], [[1]], link(0, 1), link(1, 2), [first.der, link(1, 2)[1]],
            [first.der, server(authorities[2].1.publicKey, by: 0).der],
        ]
        for endorsements in broken {
            #expect(!AuthorityEndorsements(of: first.fingerprint, endorsements).accepts(shown))
        }
    }
}
