import Crypto
import Testing
import TrustStore

@testable import Tokens

@Suite("Removing the revoked certificate of a CA that has another one")
struct RenewalByRevocationTests {
    enum History: CaseIterable {
        case renewal, slowestRenewal, shorterCertificate, withoutCRL
        case earlierRenewal, revokedFirst, equalCertificate

        var isRenewal: Bool { [.renewal, .slowestRenewal, .shorterCertificate, .withoutCRL].contains(self) }
    }

    private static let start: Int64 = 1_800_000_000
    private static let day: Int64 = 86_400

    @Test("only the last step of a renewal lets the clients in again", arguments: History.allCases)
    func removal(history: History) throws {
        let signer = try ModelSigner("office")
        let validity = Self.start...Self.start + 300 * Self.day
        let newValidity: ClosedRange<Int64> =
            switch history {
            case .equalCertificate: validity
            case .shorterCertificate: Self.start + 1...Self.start + 200 * Self.day
            default: Self.start...Self.start + 900 * Self.day
            }
        let old = try signer.issue(to: signer, serial: 1, validity: validity, isAuthority: true)
        let new = try signer.issue(to: signer, serial: 2, validity: newValidity, isAuthority: true)
        let clients = try [10, 11].map { serial in
            try signer.issue(
                to: ModelSigner("client"), serial: serial, validity: Self.start...Self.start + Self.day,
                isAuthority: false)
        }
        var cluster = try AuthorityCluster(now: Self.start)
        cluster.trust(old, as: "old")
        if history != .withoutCRL {
            try cluster.importList(signer.list(number: 1, validity: validity, revoked: [11]), of: old)
        }
        cluster.history.now += 60
        if history == .revokedFirst { _ = cluster.revoke(old.fingerprint) }
        cluster.trust(new, as: "new")
        if history == .slowestRenewal { cluster.history.now += AuthorityRemoval.renewalSecondsMax }
        if history == .earlierRenewal { cluster.history.now += AuthorityRemoval.renewalSecondsMax + 1 }
        if history != .revokedFirst { _ = cluster.revoke(old.fingerprint) }

        let isRenewal = history.isRenewal
        let before = cluster.view
        let isRemoved = cluster.remove(old)
        #expect(isRemoved == isRenewal)
        #expect(
            clients.map { cluster.view.refusal(of: $0, at: cluster.now) == nil } == [isRenewal, history == .withoutCRL])
        let advice = "If the CA's key is compromised, run `credence revoke \(new.fingerprint)`"
        #expect(cluster.warnings(since: before).contains { $0.contains(advice) } == isRenewal)
    }
}
