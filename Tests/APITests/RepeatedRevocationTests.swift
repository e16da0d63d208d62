import Cluster
import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Repeating a revocation")
struct RepeatedRevocationTests {
    enum Namesake: CaseIterable {
        case client, enrollmentToken, joinToken, importedKey, token, certificate
    }

    /// Returns the fingerprint.
    private func trustAuthority(_ served: ServedMember) async throws -> String {
        let key = try PrivateKey.generate(.p256)
        let now = WallClock.nowSeconds()
        let certificate = try Certificate.issue(
            CertificateTemplate(commonName: "VPN", notBeforeAt: now - 60, notAfterAt: now + 86_400, isAuthority: true),
            publicKey: key.publicKey, issuer: nil, key: key)
        _ = try await served.operate(
            "POST", "/1.0/authorities", ["certificate": .string(certificate.pem), "name": "vpn"])
        return certificate.fingerprint
    }

    /// Returns the path of a record that outlasts its revocation.
    private func create(_ namesake: Namesake, _ served: ServedMember) async throws -> String? {
        switch namesake {
        case .client:
            _ = try await served.operate(
                "POST", "/1.0/clients", ["name": "vpn", "scopes": ["app"], "audiences": ["@cluster"]])
        case .enrollmentToken:
            _ = try await served.operate("POST", "/1.0/certificates", ["name": "vpn", "type": "client", "token": true])
        case .joinToken:
            _ = try await served.operate("POST", "/1.0/cluster/members", ["server_name": "vpn"])
        case .importedKey:
            let body = try #require(Node(1).importing().objectValue)
            _ = try await served.operate("POST", "/1.0/keys/import", MockTokenIssuer.merged(body, ["name": "vpn"]))
        case .token:
            return try await KeyKit(served: served).create(["name": "vpn"]).path
        case .certificate:
            let client = try TestClient()
            let body: JSON = ["type": "client", "name": "vpn", "certificate": .string(client.certificate.pem)]
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                MockTokenIssuer.merged(try #require(body.objectValue), ["restricted": true]))
            return "/1.0/certificates/\(client.fingerprint)"
        }
        return nil
    }

    private func revoke(_ body: JSON, _ served: ServedMember) async throws -> Reception {
        try await served.send("POST", "/1.0/revoke", body, over: ServedMember.root)
    }

    private func isRevoked(_ fingerprint: String, _ served: ServedMember) -> Bool {
        served.member.view.state.broadRevocations[RevocationTarget.name(ofCertificate: fingerprint)] != nil
    }

    @Test("it leaves a CA of the same name alone, and says how to revoke that", arguments: Namesake.allCases)
    func authority(namesake: Namesake) async throws {
        try await ServedMember.with { served in
            let fingerprint = try await trustAuthority(served)
            let record = try await create(namesake, served)
            let body: JSON = namesake == .certificate ? ["text": "vpn", "kind": "certificate"] : ["text": "vpn"]
            let first = try await revoke(body, served)
            #expect(first.status == 200, "\(first)")
            for id in first.metadata["undo_ids"]?.arrayValue ?? [] where namesake == .client {
                _ = try await served.operate("DELETE", "/1.0/revocations/\(id.stringValue ?? "")")
            }
            if let record { _ = try await served.operate("DELETE", record) }

            let second = try await revoke(body, served)
            #expect(second.status == 404 && second.text.contains("\(fingerprint)`"), "\(second)")
            #expect(!isRevoked(fingerprint, served))
            #expect(try await revoke(["text": .string(fingerprint)], served).status == 200)
            #expect(isRevoked(fingerprint, served))
        }
    }

    @Test("it leaves a CA alone that was added after an owner's revocation")
    func laterAuthority() async throws {
        try await ServedMember.with { served in
            _ = try await create(.client, served)
            #expect(try await revoke(["text": "vpn"], served).status == 200)
            let fingerprint = try await trustAuthority(served)
            #expect(try await revoke(["text": "vpn"], served).status == 404)
            #expect(!isRevoked(fingerprint, served))
            #expect(try await revoke(["text": "vpn", "kind": "certificate"], served).status == 200)
            #expect(isRevoked(fingerprint, served))
        }
    }

    @Test("a name that only a CA has revokes that CA each time, also if an unknown subject was revoked under it")
    func onlyAuthority() async throws {
        try await ServedMember.with { served in
            let fingerprint = try await trustAuthority(served)
            #expect(try await revoke(["text": "vpn", "kind": "owner", "unseen": true], served).status == 200)
            for _ in 1...2 { #expect(try await revoke(["text": "vpn"], served).status == 200) }
            #expect(isRevoked(fingerprint, served))
        }
    }

    @Test("the revocation of a token does not count as that of an owner with its name")
    func otherKind() async throws {
        try await MockIdentityProvider.with { _, served in
            _ = try await trustAuthority(served)
            _ = try await create(.token, served)
            let other = try await served.mint("corp:vpn", ["app"], ["name": "laptop"])
            for kind in ["token", "owner"] as [JSON] {
                #expect(try await revoke(["text": "vpn", "kind": kind], served).status == 200)
            }
            #expect(try await RoleKit(served: served).reason(other) == "subject_revoked")
        }
    }

    @Test("it leaves an owner with the same name at an issuer alone", arguments: [Namesake.client, .certificate])
    func ownerAtIssuer(namesake: Namesake) async throws {
        try await MockIdentityProvider.with { _, served in
            let record = try await create(namesake, served)
            let other = try await served.mint("corp:vpn", ["app"], ["name": "laptop"])
            let body: JSON = ["text": "vpn", "kind": "owner"]
            #expect(try await revoke(body, served).status == 200)
            if let record { _ = try await served.operate("DELETE", record) }
            let second = try await revoke(body, served)
            #expect(second.status == 404 && second.text.contains("corp:vpn"), "\(second)")
            #expect(try await RoleKit(served: served).reason(other) == nil)
        }
    }
}
