import Crypto
import HashTreeCollections
import Testing
import Tokens
import TrustStore

@Suite("CRLs that are stored before their CA")
struct StagedRevocationListTests {
    private func addition(_ certificate: Certificate, _ policy: OverduePolicy = .refuse) -> NewAuthority {
        NewAuthority(
            fingerprint: certificate.fingerprint, certificate: certificate.der,
            name: certificate.subjectCommonName ?? "", overdue: policy)
    }

    @Test(
        "no step of adding a chain admits a revoked client, and a repetition finishes it",
        arguments: OverduePolicy.allCases, 0...4)
    func interrupted(policy: OverduePolicy, stepCount: Int) throws {
        var pki = try TwoTiers()
        let top = addition(pki.rootCertificate, policy)
        let lower = addition(pki.issuingCertificate, policy)
        let rootList = try pki.root.list(number: 1, validity: TwoTiers.validity)
        let issuingList = try pki.issuing.list(number: 1, validity: TwoTiers.validity, revoked: [7])
        let steps: [(inout AuthorityCluster) throws -> Void] = [
            { try $0.stage(rootList, for: top) }, { try $0.stage(issuingList, for: lower) }, { $0.apply(top) },
            { $0.apply(lower) },
        ]
        for step in steps.prefix(stepCount) + steps {
            try step(&pki.cluster)
            #expect(try pki.refusal(of: 7) != nil)
        }
        #expect(try pki.refusal(of: 7) == .certificateRevoked)
        #expect(try pki.refusal(of: 8) == nil)
        #expect(pki.cluster.view.state.revocationLists.values.map(\.retainedFor) == [nil, nil])
        #expect([pki.rootCertificate, pki.issuingCertificate].map(pki.problems) == [[], []])
    }

    @Test("a root that is added with its CRL never stops the clients of a trusted issuing CA")
    func rootAboveWorkingAuthority() throws {
        var pki = try TwoTiers()
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        try pki.cluster.importList(pki.issuing.list(number: 1, validity: TwoTiers.validity), of: pki.issuingCertificate)
        try pki.cluster.stage(pki.root.list(number: 1, validity: TwoTiers.validity), for: addition(pki.rootCertificate))
        #expect(try pki.refusal(of: 8) == nil)
        pki.cluster.apply(addition(pki.rootCertificate))
        #expect(try pki.refusal(of: 8) == nil)
    }

    @Test("abandoned CRLs are limited, and displace no retained revocation")
    func limit() throws {
        var pki = try TwoTiers()
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        try pki.cluster.importList(
            pki.issuing.list(number: 1, validity: TwoTiers.validity, revoked: [7]), of: pki.issuingCertificate)
        pki.cluster.remove(pki.issuingCertificate)
        for number in 0...StateLimits.authoritiesMax {
            let signer = try ModelSigner("ca\(number)")
            let certificate = try signer.issue(to: signer, serial: 1, validity: TwoTiers.validity, isAuthority: true)
            try pki.cluster.stage(signer.list(number: 1, validity: TwoTiers.validity), for: addition(certificate))
        }
        #expect(pki.cluster.view.state.revocationLists.count == StateLimits.authoritiesMax + 1)
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        #expect(try pki.refusal(of: 7) == .certificateRevoked)
    }
}
