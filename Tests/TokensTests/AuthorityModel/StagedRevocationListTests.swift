import Crypto
import HashTreeCollections
import Testing
import Tokens
import TrustStore

@Suite("CRLs that are stored before they become active")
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
            { [pki] in try $0.stage(rootList, of: pki.rootCertificate, adding: top) },
            { [pki] in try $0.stage(issuingList, of: pki.issuingCertificate, adding: lower) },
            { $0.apply(top) }, { $0.apply(lower) },
        ]
        for step in steps.prefix(stepCount) + steps {
            try step(&pki.cluster)
            #expect(try pki.refusal(of: 7) != nil)
        }
        #expect(try pki.refusal(of: 7) == .certificateRevoked)
        #expect(try pki.refusal(of: 8) == nil)
        #expect(pki.cluster.view.state.revocationLists.values.map(\.inactiveFor) == [nil, nil])
        #expect([pki.rootCertificate, pki.issuingCertificate].map(pki.problems) == [[], []])
    }

    @Test("a root that is added with its CRL never stops the clients of a trusted issuing CA")
    func rootAboveWorkingAuthority() throws {
        var pki = try TwoTiers()
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        try pki.cluster.importList(pki.issuing.list(number: 1, validity: TwoTiers.validity), of: pki.issuingCertificate)
        try pki.cluster.stage(
            pki.root.list(number: 1, validity: TwoTiers.validity), of: pki.rootCertificate,
            adding: addition(pki.rootCertificate))
        #expect(try pki.refusal(of: 8) == nil)
        pki.cluster.apply(addition(pki.rootCertificate))
        #expect(try pki.refusal(of: 8) == nil)
    }

    @Test("the first CRLs of a trusted chain revoke immediately, and become active together")
    func activation() throws {
        var pki = try TwoTiers()
        let chain = [pki.rootCertificate, pki.issuingCertificate]
        for certificate in chain { pki.cluster.apply(addition(certificate)) }
        for (signer, certificate) in zip([pki.issuing, pki.root], chain.reversed()) {
            try pki.cluster.stage(signer.list(number: 1, validity: TwoTiers.validity, revoked: [7]), of: certificate)
            #expect(try [7, 8].map { try pki.refusal(of: $0) } == [.certificateRevoked, nil])
            #expect(pki.cluster.status(of: certificate)?.list == nil)
        }
        let fingerprints = chain.map(\.fingerprint)
        let unknown = String(repeating: "a", count: 64)
        #expect(pki.cluster.apply(ActivateRevocationLists(authorities: [fingerprints[0], unknown])) == nil)
        #expect(chain.map { pki.cluster.status(of: $0)?.listState } == [.missing, .missing])

        pki.cluster.apply(ActivateRevocationLists(authorities: fingerprints))
        #expect(try [7, 8].map { try pki.refusal(of: $0) } == [.certificateRevoked, nil])
        #expect(chain.map { pki.cluster.status(of: $0)?.listState } == [.current, .current])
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
            try pki.cluster.stage(
                signer.list(number: 1, validity: TwoTiers.validity), of: certificate, adding: addition(certificate))
        }
        #expect(pki.cluster.view.state.revocationLists.count == StateLimits.authoritiesMax + 1)
        pki.cluster.trust(pki.issuingCertificate, as: "issuing")
        #expect(try pki.refusal(of: 7) == .certificateRevoked)
    }
}
