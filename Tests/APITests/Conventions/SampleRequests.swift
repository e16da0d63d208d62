import Crypto
import EventLoop
import JOSE
import Notation
import Testing

/// Builds a valid request for each change, on records that it creates for that purpose.
struct SampleRequests {
    struct Sample {
        var target: String
        var body: JSON?
        /// The target whose GET has the ETag for this change.
        var record: String?
        var crl: String?
        /// False if a cluster of one member cannot carry out the request.
        var canSucceed = true
    }

    let served: ServedMember

    /// Stores at least two rows for each list that can have them.
    func fillLists() async throws {
        for _ in 0..<2 {
            for id in [
                "updateAPIKey", "updateClient", "updateRole", "updateIssuer", "updateCertificate", "deleteOperation",
            ] {
                _ = try await sample(of: id)
            }
            for (method, id) in [("POST", "suspendSubject"), ("POST", "createRevocation"), ("PUT", "importCRL")] {
                let sample = try #require(try await sample(of: id))
                #expect(try await send(method, sample).status < 300)
            }
        }
        _ = try await served.operate("POST", "/1.0/keys", ["algorithm": "EdDSA"])
        _ = try await served.mint("listed", ["read"], ["name": "listed", "expires_in": 3_600])
    }

    func send(_ method: String, _ sample: Sample, query: String? = nil, fields: [String] = []) async throws -> Reception
    {
        let separator = sample.target.contains("?") ? "&" : "?"
        return try await served.send(
            method, sample.target + (query.map { separator + $0 } ?? ""),
            body: sample.crl ?? sample.body?.encodedString,
            fields: fields + (sample.crl == nil ? [] : ["Content-Type: application/pkix-crl"]), over: ServedMember.root)
    }

    /// Returns nil for an operation without a sample.
    func sample(of id: String) async throws -> Sample? {
        if let sample = try await ofCredentials(id) { return sample }
        if let sample = try await ofTrust(id) { return sample }
        if let sample = try await ofCreation(id) { return sample }
        if let sample = try await ofQuery(id) { return sample }
        return try await ofCluster(id)
    }

    private func ofCreation(_ id: String) async throws -> Sample? {
        let name = Self.unique()
        switch id {
        case "createClient":
            return Sample(target: "/1.0/clients", body: ["name": name, "scopes": ["a"], "audiences": ["a"]])
        case "createRole":
            return Sample(target: "/1.0/roles", body: MockTokenIssuer.merged(RoleKit.shop, ["name": name]))
        case "createKey": return Sample(target: "/1.0/keys", body: ["algorithm": "EdDSA"])
        case "importKey":
            let pem = Self.pem(of: try PrivateKey.generate(.p256))
            return Sample(target: "/1.0/keys/import", body: ["kind": "pem", "pem": .string(pem)])
        case "createJoinToken": return Sample(target: "/1.0/cluster/members", body: ["server_name": name])
        case "createCertificate":
            let pem = try TestClient().certificate.pem
            return Sample(target: "/1.0/certificates", body: ["type": "client", "certificate": .string(pem)])
        case "issueCertificate":
            let request = try TestClient().proof(renewing: "x")
            return Sample(target: "/1.0/certificates/issue", body: ["name": name, "certificate_request": request])
        case "createAuthority":
            let pem = try Self.selfSigned(PrivateKey.generate(.p256), isAuthority: true).pem
            return Sample(target: "/1.0/authorities", body: ["certificate": .string(pem), "crls": []])
        case "createIssuer": return Sample(target: "/1.0/issuers", body: try MockTokenIssuer().settings())
        default: return nil
        }
    }

    private func ofQuery(_ id: String) async throws -> Sample? {
        switch id {
        case "verifyToken":
            return Sample(target: "/1.0/tokens/verify", body: ["token": .string(try await served.mint("a", ["read"]))])
        case "explainToken":
            return Sample(target: "/1.0/tokens/explain", body: ["token": .string(try await served.mint("a", ["read"]))])
        case "exportAPIKeys": return Sample(target: "/1.0/tokens/export")
        case "testIssuerRules":
            return on(try await issuer(), "/test", body: ["token": .string(try MockTokenIssuer().token())])
        case "rehearseChanges": return Sample(target: "/1.0/rehearsals", body: ["steps": []])
        default: return nil
        }
    }

    private func ofCredentials(_ id: String) async throws -> Sample? {
        switch id {
        case "createToken": return Sample(target: "/1.0/tokens", body: Self.apiKey(subject: Self.unique()))
        case "deleteToken": return on(try await key().path)
        case "updateAPIKey": return on(try await key().path, body: ["name": "renamed"])
        case "rotateAPIKey": return on(try await key().path, "/rotate")
        case "importAPIKeys":
            let entry: JSON = [
                "sha256": .string(Hex.encode(SecureRandom.bytes(32))), "subject": "old", "audience": "a",
            ]
            return Sample(target: "/1.0/tokens/import", body: ["keys": [entry], "update": true])
        case "suspendSubject":
            return Sample(target: "/1.0/subjects/suspend", body: ["subject": try await key().subject])
        case "resumeSubject": return Sample(target: "/1.0/subjects/resume", body: ["subject": try await key().subject])
        case "revokeCredential": return Sample(target: "/1.0/revoke", body: ["text": try await key().subject])
        case "createRevocation": return Sample(target: "/1.0/revocations", body: ["subject": try await key().subject])
        case "revokeAccess": return Sample(target: "/1.0/access/revoke", body: ["of": try await key().subject])
        case "deleteRevocation":
            return Sample(target: try await create("/1.0/revocations", ["subject": try await key().subject]))
        case "updateClient": return on(try await client(), body: ["name": Self.unique()])
        case "deleteClient": return on(try await client())
        case "rotateClientSecret": return on(try await client(), "/secret")
        case "updateRole": return on(try await role(), body: ["scopes": ["other"]])
        case "previewRoleChange": return on(try await role(), "/preview", body: ["remove": true])
        case "deleteRole": return on(try await role())
        default: return nil
        }
    }

    private func ofTrust(_ id: String) async throws -> Sample? {
        switch id {
        case "retireKey": return on(try await activeSigningKey(), "/retire")
        case "deleteKey": return on(try await signingKey(), "?force=true")
        case "updateCertificate": return on(try await certificate(), body: ["description": "new"])
        case "replaceCertificate": return on(try await certificate(), body: ["type": "client", "restricted": true])
        case "deleteCertificate": return on(try await certificate())
        case "deleteOperation":
            let body: JSON = ["name": Self.unique(), "type": "client", "token": true, "restricted": true]
            return Sample(target: try await create("/1.0/certificates", body))
        case "updateAuthority": return on(try await authority().path, body: ["description": "new"])
        case "deleteAuthority": return on(try await authority().path)
        case "importCRL":
            let (path, crl) = try await authority()
            return Sample(target: path + "/crl", crl: crl)
        case "importCRLs": return Sample(target: "/1.0/crls", crl: try await authority().crl)
        case "fetchCRL": return Sample(target: try await authority().path + "/crl/fetch", canSucceed: false)
        case "updateIssuer": return on(try await issuer(), body: ["audiences": ["other"]])
        case "deleteIssuer": return on(try await issuer())
        case "createIssuerRule": return on(try await issuer(), "/rules", body: Self.rule)
        case "deleteIssuerRule":
            let path = try await issuer()
            return Sample(target: try await create(path + "/rules", Self.rule), record: path)
        default: return nil
        }
    }

    private func ofCluster(_ id: String) async throws -> Sample? {
        let member = "/1.0/cluster/members/n1"
        switch id {
        case "replaceServerConfig", "updateServerConfig": return on("/1.0", body: ["config": [:]])
        case "updateSettings": return on("/1.0/cluster/settings", body: ["nbf_leeway_seconds": 7])
        case "updateMember": return on(member, body: ["description": "new"])
        case "replaceMember": return on(member, body: ["role": "voter", "groups": ["default"]])
        case "renameMember": return on(member, body: ["server_name": "n1"])
        case "deleteMember": return Sample(target: member, record: member, canSucceed: false)
        case "replaceServerCertificate":
            let key = try PrivateKey.generate(.p256)
            let certificate = try Self.selfSigned(key, isAuthority: false)
            return Sample(
                target: "/1.0/cluster/certificate",
                body: [
                    "cluster_certificate": .string(certificate.pem),
                    "cluster_certificate_key": .string(Self.pem(of: key)),
                ])
        case "resetServerCertificate": return Sample(target: "/1.0/cluster/certificate")
        case "declareMembersGone": return Sample(target: "/1.0/cluster/declare-gone", body: [:])
        case "rotateDataKey": return Sample(target: "/1.0/cluster/data-key")
        case "rotateSecrets": return Sample(target: "/1.0/cluster/rotate-secrets", body: ["since": 0])
        case "resetClusterTime": return Sample(target: "/1.0/cluster/time", canSucceed: false)
        case "rotateClusterAuthority": return Sample(target: "/1.0/cluster/authority", body: ["overlap_seconds": 3_600])
        case "deletePreviousClusterAuthority":
            // This fails if an earlier sample has already begun an overlap.
            _ = try await served.send(
                "POST", "/1.0/cluster/authority", ["overlap_seconds": 3_600], over: ServedMember.root)
            return Sample(target: "/1.0/cluster/authority/former")
        default: return nil
        }
    }

    // MARK: - Records

    private static let rule: JSON = ["match": ["sub": ["a"]], "scopes": ["deploy"]]

    private static func unique() -> JSON { .string("n" + Hex.encode(SecureRandom.bytes(4))) }

    private static func apiKey(subject: JSON) -> JSON {
        [
            "api_key": true, "subject": subject, "scopes": ["orders"], "audience": "api.example", "expires_in": 3_600,
            "metadata": ["plan": "pro"],
        ]
    }

    private static func selfSigned(_ key: PrivateKey, isAuthority: Bool) throws -> Certificate {
        let now = WallClock.nowSeconds()
        let template = CertificateTemplate(
            commonName: unique().stringValue ?? "", notBeforeAt: now - 60, notAfterAt: now + 86_400,
            dnsNames: isAuthority ? [] : ["localhost"], isAuthority: isAuthority,
            usages: isAuthority ? [] : [.serverAuth])
        return try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
    }

    private static func pem(of key: PrivateKey) -> String {
        PEM.encode(label: "PRIVATE KEY", key.pkcs8().withSpan { bytes in (0..<bytes.count).map { bytes[$0] } })
    }

    private func on(_ record: String, _ suffix: String = "", body: JSON? = nil) -> Sample {
        Sample(target: record + suffix, body: body, record: record)
    }

    /// Returns the location of the new record.
    private func create(_ path: String, _ body: JSON) async throws -> String {
        let response = try await served.send("POST", path, body, over: ServedMember.root)
        return try #require(response.fields["location"], "\(path): \(response)")
    }

    private func key() async throws -> (path: String, subject: JSON) {
        let subject = Self.unique()
        return (try await create("/1.0/tokens", Self.apiKey(subject: subject)), subject)
    }

    private func client() async throws -> String {
        try await create("/1.0/clients", ["name": Self.unique(), "scopes": ["a"], "audiences": ["a"]])
    }

    private func role() async throws -> String {
        try await create("/1.0/roles", MockTokenIssuer.merged(RoleKit.shop, ["name": Self.unique()]))
    }

    private func signingKey() async throws -> String {
        try await create("/1.0/keys", ["algorithm": "ES384", "activate_in": 3_600])
    }

    /// The leader deletes a retired key within a second if it has never been active.
    private func activeSigningKey() async throws -> String {
        let path = try await create("/1.0/keys", ["algorithm": "ES512", "activate_in": 0])
        while try await served.operate("GET", path)["state"] != "active" { try await served.betweenQuestions() }
        return path
    }

    private func certificate() async throws -> String {
        try await create(
            "/1.0/certificates",
            [
                "name": Self.unique(), "type": "client", "certificate": .string(try TestClient().certificate.pem),
                "restricted": true, "projects": [Self.unique()], "description": "old",
            ])
    }

    private func authority() async throws -> (path: String, crl: String) {
        let key = try PrivateKey.generate(.p256)
        let certificate = try Self.selfSigned(key, isAuthority: true)
        let now = WallClock.nowSeconds()
        let list = try RevocationListDraft(number: 1, thisUpdateAt: now - 10, nextUpdateAt: now + 3_600, serials: [[1]])
            .signed(by: key, issuer: certificate)
        let path = try await create("/1.0/authorities", ["certificate": .string(certificate.pem)])
        return (path, PEM.encode(label: "X509 CRL", list))
    }

    private func issuer() async throws -> String {
        let name = Self.unique()
        let url = JSON.string("https://\(name.stringValue ?? "").example")
        return try await create("/1.0/issuers", try MockTokenIssuer().settings(["name": name, "issuer": url]))
    }
}
