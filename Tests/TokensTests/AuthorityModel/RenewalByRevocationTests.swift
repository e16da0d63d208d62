import Crypto
import Testing
import TrustStore

@testable import Tokens

@Suite("Removing the revoked certificate of a CA that has another one")
struct RenewalByRevocationTests {
    enum History: CaseIterable {
        case renewal, slowestRenewal, earlierRenewal, shorterCertificate, addedAfterRevocation
    }

    private static let start: Int64 = 1_800_000_000
    private static let day: Int64 = 86_400

    @Test("only the last step of a renewal lets the clients in again", arguments: History.allCases)
    func removal(history: History) throws {
        let signer = try ModelSigner("office")
        func certificate(serial: Int, days: Int64) throws -> Certificate {
            try signer.issue(
                to: signer, serial: serial, validity: Self.start...Self.start + days * Self.day, isAuthority: true)
        }
        let old = try certificate(serial: 1, days: 300)
        let new = try certificate(serial: 2, days: history == .shorterCertificate ? 300 : 900)
        let clients = try [10, 11].map { serial in
            try signer.issue(
                to: ModelSigner("client"), serial: serial, validity: Self.start...Self.start + Self.day,
                isAuthority: false)
        }
        var cluster = try AuthorityCluster(now: Self.start, featureLevel: TrustState.featureLevel)
        cluster.trust(old, as: "old")
        try cluster.importList(
            signer.list(number: 1, validity: Self.start...Self.start + Self.day, revoked: [11]), of: old)
        if history == .addedAfterRevocation { _ = cluster.revoke(old.fingerprint) }
        cluster.history.now += 60
        cluster.trust(new, as: "new")
        if history == .slowestRenewal { cluster.history.now += AuthorityRemoval.renewalSecondsMax }
        if history == .earlierRenewal { cluster.history.now += AuthorityRemoval.renewalSecondsMax + 1 }
        if history != .addedAfterRevocation { _ = cluster.revoke(old.fingerprint) }

        let isRenewal = history == .renewal || history == .slowestRenewal
        let before = cluster.view
        let isRemoved = cluster.remove(old)
        #expect(isRemoved == isRenewal)
        #expect(clients.map { cluster.view.refusal(of: $0, at: cluster.now) == nil } == [isRenewal, false])
        let advice = "If the CA's key is compromised, run `credence revoke \(new.fingerprint)`"
        #expect(cluster.warnings(since: before).contains { $0.contains(advice) } == isRenewal)
    }
}
