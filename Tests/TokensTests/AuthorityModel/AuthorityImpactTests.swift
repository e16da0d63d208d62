import Crypto
import Testing
import TrustStore

@testable import Tokens

@Suite("What an operator is told about the clients of a CA")
struct AuthorityImpactTests {
    private static let start: Int64 = 1_800_000_000
    private let validity = start...start + 400 * 86_400
    private let root: ModelSigner
    private let issuing: ModelSigner
    private var cluster: AuthorityCluster

    init() throws {
        root = try ModelSigner("root")
        issuing = try ModelSigner("issuing")
        cluster = try AuthorityCluster(now: Self.start)
    }

    private func authority(_ subject: ModelSigner, serial: Int = 1) throws -> Certificate {
        try root.issue(to: subject, serial: serial, validity: validity, isAuthority: true)
    }

    private func client(of issuer: ModelSigner, partition: Int? = nil) throws -> Certificate {
        try issuer.issue(
            to: ModelSigner("laptop"), serial: 900, validity: validity, isAuthority: false, partition: partition)
    }

    private mutating func warnings(of change: (inout AuthorityCluster) throws -> Void) rethrows -> String {
        let before = cluster.view
        try change(&cluster)
        return cluster.warnings(since: before).joined(separator: "\n")
    }

    private mutating func add(_ certificate: Certificate, as name: String, projects: [String]) -> String {
        warnings {
            $0.apply(
                NewAuthority(
                    fingerprint: certificate.fingerprint, certificate: certificate.der, isRestricted: true,
                    projects: projects, name: name))
        }
    }

    private func problems(of certificate: Certificate) -> [AuthorityProblem.Kind]? {
        cluster.status(of: certificate)?.problems.map(\.kind)
    }

    private func listStep(for client: Certificate, sent: [Certificate] = []) -> CertificateExplanation.Step? {
        CertificateExplainer.explain(client, sent: sent, in: cluster.view, now: Self.start).steps.first {
            $0.check == .crl
        }
    }

    @Test("a renewal with other projects names the certificate whose projects apply", arguments: [false, true])
    mutating func renewalWithOtherProjects(newOneDecides: Bool) throws {
        let certificates = try [1, 2].map { try authority(root, serial: $0) }.sorted { $0.fingerprint < $1.fingerprint }
        let old = certificates[newOneDecides ? 1 : 0]
        let new = certificates[newOneDecides ? 0 : 1]
        #expect(add(old, as: "old", projects: ["a"]) == "")

        let text = add(new, as: "new", projects: [])
        let admitted = try CertificateVerifier.vouched(
            client(of: root), sent: [], in: cluster.view, now: Self.start, paths: nil)
        #expect(admitted.projects == (newOneDecides ? [] : ["a"]))
        #expect(text.contains("other certificate \"\(newOneDecides ? "new" : "old")\""))
        #expect(text.contains("without projects, instead of restricted access to the project \"a\"") == newOneDecides)
        #expect(certificates.map(problems) == [[], [.overridden]])

        #expect(warnings { $0.apply(ChangeAuthority(fingerprint: new.fingerprint, projects: ["a"])) } == "")
        #expect(certificates.map(problems) == [[], []])
    }

    @Test("an edit reports the access that clients lose, and not what they gain")
    mutating func edits() throws {
        let fingerprint = try authority(root).fingerprint
        cluster.trust(try authority(root), as: "root")
        let restriction = ChangeAuthority(fingerprint: fingerprint, isRestricted: true, projects: ["a"])
        #expect(warnings { $0.apply(restriction) }.contains("instead of administrator access"))
        #expect(warnings { $0.apply(ChangeAuthority(fingerprint: fingerprint, projects: ["a", "b"])) } == "")
        #expect(warnings { $0.apply(ChangeAuthority(fingerprint: fingerprint, projects: ["b"])) } != "")
    }

    @Test("a renewal says that it replaces the policy warn by refuse")
    mutating func renewalWithOtherPolicy() throws {
        let new = try authority(root, serial: 2)
        cluster.trust(try authority(root), as: "old", overdue: .warn)
        #expect(warnings { $0.trust(new, as: "new") }.contains("`credence authority edit new --crl-overdue warn`"))
    }

    @Test(
        "a root's first CRL only notes that intermediates need one too, and a rejected client's hint names both remedies"
    )
    mutating func unknownIntermediate() throws {
        let top = try authority(root)
        let list = try root.list(number: 1, validity: validity)
        cluster.trust(top, as: "root")
        let before = cluster.view
        try cluster.importList(list, of: top)
        let effects = AuthorityImpact(from: before, to: cluster.view, at: cluster.now).allWarnings
        #expect(effects.map(\.isNote) == [true])
        #expect(effects.allSatisfy { $0.text.contains("intermediate CAs") && !$0.text.contains("--crl-overdue") })
        let hint = try listStep(for: client(of: issuing), sent: [authority(issuing, serial: 2)])?.hint ?? ""
        for command in ["`credence authority add FILE --admin`", "`credence authority edit root --crl-overdue warn`"] {
            #expect(hint.contains(command))
        }
        #expect(cluster.status(of: top)?.limits.count == 1)
        cluster.apply(ChangeAuthority(fingerprint: top.fingerprint, overdue: .warn))
        #expect(cluster.status(of: top)?.limits == [])
    }

    @Test("the status and the explanation say that a CRL covers only one partition")
    mutating func partition() throws {
        let top = try authority(root)
        cluster.trust(top, as: "root", overdue: .warn)
        try cluster.importList(root.list(number: 1, validity: validity, partition: 1), of: top)
        #expect(cluster.status(of: top)?.limits.first?.detail.hasSuffix("are not checked") == true)
        let details = try [1, 2].map { try listStep(for: client(of: root, partition: $0))?.detail ?? "" }
        #expect(details.map { $0.contains("covers only") } == [false, true])
    }

    @Test("a CA below a revoked root is reported as revoked, which is no failure")
    mutating func belowRevokedRoot() throws {
        let below = try authority(issuing, serial: 2)
        cluster.trust(try authority(root), as: "root")
        cluster.trust(below, as: "issuing")
        _ = cluster.revoke("root")
        #expect(problems(of: below) == [.revoked])
    }

    @Test("the CRL that admits a CA's clients again also reports whom it does not admit")
    mutating func offlineRoot() throws {
        let top = try authority(root)
        let below = try authority(issuing, serial: 2)
        let rootList = try root.list(number: 1, validity: validity)
        cluster.trust(top, as: "root")
        cluster.trust(below, as: "issuing")
        try cluster.importList(issuing.list(number: 1, validity: validity, partition: 1), of: below)
        #expect(try warnings { try $0.importList(rootList, of: top) }.contains("\"issuing\": its CRL covers only"))
    }

    @Test("the plan for a root does not claim to revoke what its clients issued", arguments: [false, true], [1, 2])
    mutating func descendants(isRestricted: Bool, runs: Int) throws {
        let below = try authority(issuing, serial: 2)
        _ = add(try authority(root), as: "root", projects: [])
        cluster.trust(below, as: "issuing")
        cluster.apply(ChangeAuthority(fingerprint: below.fingerprint, isRestricted: isRestricted))
        // The result of the command comes from a plan for the state after the revocation.
        var plans: [RevocationPlan] = []
        for _ in 0..<runs { plans = cluster.revoke(try authority(root).fingerprint, extent: .ownAndDescendants) }
        let plan = try #require(plans.first)
        #expect(!plan.stops.contains { $0.kind == "descendant_tokens" })
        #expect(plan.stillWorks.contains { $0.kind == "authority_descendants" } != isRestricted)
        #expect(plan.warnings.contains { $0.contains("--with-descendants FINGERPRINT") })
    }
}
