import API
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Logging
import Notation
import TLS
import Testing

@testable import Commands

/// A whole member in this process, with the steps of `credence apply` as functions.
struct ApplyBench {
    static let issuerURL: String = "https://ci.example"

    let server: CredenceServer
    /// The operator on the Unix socket.
    let root: Remote

    static func with(_ body: (ApplyBench) async throws -> Void) async throws {
        let directory: String = "/tmp/credence-apply-test-\(Hex.encode(SecureRandom.bytes(8)))"
        defer { TemporaryDirectory.remove(directory) }
        let member = MemberOptions(
            dataDirectory: directory, name: "n1", advertise: ["127.0.0.1:8443"], encryptsKeystore: false)
        let options = ServerOptions(
            member: member, listen: "127.0.0.1:0", loopbackPort: nil, requestLoops: 1, ownUserID: Terminal.userID)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let server: CredenceServer = try await CredenceServer.start(options, logger: logger) { _ in }
        let socket: HTTPEndpoint = .unix(path: MemberContact.socketPath(dataDirectory: directory))
        do {
            while !server.member.freshness(of: server.member.view).isFresh { try await server.member.readBarrier() }
            try await body(ApplyBench(server: server, root: Remote(name: "n1", endpoint: socket, token: nil)))
        } catch {
            await server.stop()
            throw error
        }
        await server.stop()
    }

    func remote(token: String? = nil, identity: TLSIdentity? = nil) throws -> Remote {
        let pin: String = try #require(server.member.serverTLS.fingerprint)
        let context: TLSContext = try .client(
            identity: identity, alpn: ["http/1.1"], verification: .leafFingerprint(pin))
        let port: UInt16 = try #require(server.address.port)
        return Remote(name: "n1", endpoint: .tls(host: "127.0.0.1", port: port, context, serverName: nil), token: token)
    }

    /// The dry run.
    func plan(_ file: JSON, as caller: Remote? = nil, prunes: Bool = false) async throws -> ConfigurationPlan {
        try await .rehearsed(
            try ConfigurationReader.read(file.encodedString), named: "file", at: caller ?? root, prunes: prunes,
            now: WallClock.nowSeconds())
    }

    /// The message with which the dry run fails, or an empty string.
    func refusal(of file: JSON, as caller: Remote? = nil, prunes: Bool = false) async throws -> String {
        do { _ = try await plan(file, as: caller, prunes: prunes) } catch let failure as CommandFailure {
            return failure.message
        }
        return ""
    }

    /// Returns the response to each change.
    @discardableResult
    func send(_ plan: ConfigurationPlan, as caller: Remote? = nil) async throws -> [JSON] {
        let sender = ChangeSender(remote: caller ?? root, now: WallClock.nowSeconds())
        var results: [JSON] = []
        for change in plan.changes { results.append(try await sender.send(change)) }
        return results
    }

    @discardableResult
    func apply(_ file: JSON, as caller: Remote? = nil, prunes: Bool = false) async throws -> [JSON] {
        try await send(try await plan(file, as: caller, prunes: prunes), as: caller)
    }

    func cluster(as caller: Remote? = nil) async throws -> ClusterConfiguration {
        try await ClusterConfiguration(reading: caller ?? root, now: WallClock.nowSeconds())
    }

    func exported() async throws -> JSON { ConfigurationText.json(try await cluster().exported) }

    func isAdministrator(_ caller: Remote) async -> Bool { (try? await caller.get("/1.0/audit/head")) != nil }

    /// Returns the access token that the token endpoint issues for this form.
    func grant(_ form: String) async throws -> String {
        let request = ClientRequest(
            method: .post, target: "/oauth2/token", fields: [.contentType: "application/x-www-form-urlencoded"],
            body: .bytes(Array(form.utf8)))
        let response: JSON = try JSON(parsing: try await remote().send(request).body)
        return try #require(response["access_token"]?.stringValue, "\(response)")
    }

    func exchange(_ token: String) async throws -> String {
        let urn: String = "urn:ietf:params:oauth"
        return try await grant(
            "grant_type=\(urn):grant-type:token-exchange&subject_token_type=\(urn):token-type:jwt&subject_token=\(token)"
        )
    }

    /// A key with its certificate. It can also sign tokens as an external issuer.
    struct Holder {
        let key: PrivateKey
        let certificate: Certificate

        init(_ name: String, isAuthority: Bool = false, issuedBy issuer: Holder? = nil) throws {
            key = try PrivateKey.generate(.p256)
            let now: Int64 = WallClock.nowSeconds()
            let template = CertificateTemplate(
                commonName: name, notBeforeAt: 1_700_000_000, notAfterAt: now + 10 * 365 * 86_400,
                isAuthority: isAuthority,
                usages: isAuthority ? [] : [.clientAuth])
            certificate = try Certificate.issue(
                template, publicKey: key.publicKey, issuer: issuer?.certificate, key: issuer?.key ?? key)
        }

        var identity: TLSIdentity { TLSIdentity(chain: [certificate], key: key) }

        func entry(_ name: String, restricted: Bool = false) -> JSON {
            ["name": .string(name), "restricted": .bool(restricted), "certificate": .string(certificate.pem)]
        }
    }

    /// A signing key of the external issuer.
    struct IssuerKey {
        private let key: JWSSigningKey
        let jwk: JSON

        init(id: String = "k") throws {
            key = try .generate(.es256)
            jwk = try JWK(try #require(key.verificationKey.publicKey), algorithm: .es256, keyID: id).json
        }

        func token() throws -> String {
            let now: Int64 = WallClock.nowSeconds()
            let header: JSON = ["alg": "ES256", "typ": "JWT", "kid": jwk["kid"] ?? .null]
            let claims: JSON = [
                "iss": .string(ApplyBench.issuerURL), "aud": "credence", "sub": "main", "iat": .integer(now),
                "exp": .integer(now + 3_600),
            ]
            let signed: String = [header, claims].map { Base64URL.encode($0.encoded()) }.joined(separator: ".")
            let bytes: [UInt8] = Array(signed.utf8)
            return signed + "." + Base64URL.encode(try key.sign(bytes.span))
        }
    }

    static let adminRule: JSON = ["name": "main", "match": ["sub": "main"], "scopes": ["admin"]]

    static func issuer(keys: [IssuerKey], rules: [JSON] = [adminRule], audience: String = "credence") -> JSON {
        [
            "name": "ci", "issuer": .string(issuerURL), "client_id": .string(audience),
            "keys": ["keys": .array(keys.map(\.jwk))], "rules": .array(rules),
        ]
    }
}
