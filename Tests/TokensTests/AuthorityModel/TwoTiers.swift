import Crypto
import Testing
import TrustStore

@testable import Tokens

/// A root, an issuing CA and a cluster that trusts neither yet.
struct TwoTiers {
    static let start: Int64 = 1_800_000_000
    static let day: Int64 = 86_400
    static let validity = start...start + 400 * day

    let root: ModelSigner
    let issuing: ModelSigner
    let rootCertificate: Certificate
    let issuingCertificate: Certificate
    var cluster: AuthorityCluster

    init() throws {
        root = try ModelSigner("root")
        issuing = try ModelSigner("issuing")
        rootCertificate = try root.issue(to: root, serial: 1, validity: Self.validity, isAuthority: true)
        issuingCertificate = try root.issue(to: issuing, serial: 2, validity: Self.validity, isAuthority: true)
        cluster = try AuthorityCluster(now: Self.start)
    }

    /// The validity of a CRL that is signed this many seconds after the start.
    static func signed(after seconds: Int64) -> ClosedRange<Int64> { start + seconds...start + 300 * day }

    func client(_ serial: Int, of signer: ModelSigner? = nil) throws -> Certificate {
        try (signer ?? issuing).issue(
            to: ModelSigner("client"), serial: serial, validity: Self.validity, isAuthority: false)
    }

    /// The verdict of a restarted member on a client that sends the issuing CA's certificate.
    func refusal(of serial: Int, from signer: ModelSigner? = nil) throws -> RejectionReason? {
        try cluster.restartedView().refusal(of: client(serial, of: signer), sent: [issuingCertificate], at: cluster.now)
    }

    func problems(of certificate: Certificate) -> [AuthorityProblem.Kind]? {
        cluster.status(of: certificate)?.problems.map(\.kind)
    }

    mutating func effects(of change: (inout AuthorityCluster) throws -> Void) rethrows -> [AuthorityWarning] {
        let before = cluster.view
        try change(&cluster)
        return AuthorityImpact(from: before, to: cluster.view, at: cluster.now).allWarnings
    }
}
