import Cluster
import Crypto
import EventLoop
import HTTP
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

@testable import API

/// A caller's credentials and connection, with the permissions that it should have. The permissions are written by
/// hand, not derived, because the authorization checks are tested against them.
struct KindOfCaller: Sendable {
    let name: String
    var token: String?
    var channel = ServedMember.Channel.tls
    /// The expected permissions, named as in `x-credence-scope`.
    var holds: Set<String> = []
    /// The expected prefix of `WWW-Authenticate` when a request is rejected.
    var challenge = "Bearer"

    /// The header with the client secret, which authenticates the caller only under `/oauth2`.
    var secret: String?

    /// The token is valid, but has another service's audience and so grants nothing here.
    var isMeantForOthers = false

    /// Whether the caller presents a token that does not authenticate it.
    var isRefusedToken: Bool { token != nil && challenge == Self.badToken }

    static let badToken = #"Bearer error="invalid_token""#
    static let tooLittle = #"Bearer error="insufficient_scope""#

    static let restricted = tooLittle + #", error_description="Certificate is restricted""#

    static let readers: Set = ["read"]
    static let writers: Set = ["read", "write"]
    static let signers: Set = ["read", "write", "sign"]
    static let administrators: Set = ["read", "write", "sign", "admin"]
}

extension KindOfCaller {
    private static func withToken(_ name: String, _ token: String, _ holds: Set<String> = []) -> KindOfCaller {
        KindOfCaller(name: name, token: token, holds: holds, challenge: holds.isEmpty ? badToken : tooLittle)
    }

    private static func withCertificate(_ name: String, _ certificate: Certificate, _ holds: Set<String> = [])
        -> KindOfCaller
    {
        KindOfCaller(
            name: name, channel: .tlsWith(certificate), holds: holds,
            challenge: holds.contains("restricted") ? restricted : "Bearer")
    }

    /// Creates every kind of caller through this member's API.
    static func all(of served: ServedMember) async throws -> [KindOfCaller] {
        try await [tokens(served), certificates(served), others(served), roleHolders(served)].flatMap(\.self)
    }

    private static func tokens(_ served: ServedMember) async throws -> [KindOfCaller] {
        let issuer = served.member.view.state.cluster?.issuer ?? ""
        let expiring = try await served.mint("late", ["admin"], ["expires_in": 1])
        let revoked = try await served.mint("gone", ["admin"])
        try await served.revoke(revoked)
        let early = try await served.mint(
            "early", ["admin"], ["not_before": .integer(WallClock.nowSeconds() + 1_000), "expires_in": 5_000])
        let forged = served.adminToken.dropLast(8) + "AAAAAAAA"
        var kinds = [
            withToken("a reader", try await served.mint("r", ["read"]), readers),
            withToken("a writer", try await served.mint("w", ["write"]), writers),
            withToken("a signer", try await served.mint("s", ["sign"]), signers),
            withToken("an administrator", try await served.mint("a", ["admin"]), administrators),
            withToken(
                "an administrator, by a token for this cluster",
                try await served.mint("a", ["admin"], ["audience": .string(issuer)]), administrators),
            withToken("a revoked token", revoked), withToken("a token of tomorrow", early),
            withToken("a forged token", String(forged)),
            withToken("no token at all", "nonsense"),
        ]
        var custom = withToken("custom scopes", try await served.mint("c", ["reports", "administer", "ADMIN"]))
        custom.challenge = tooLittle
        var foreign = withToken(
            "a token for another service", try await served.mint("a", ["admin"], ["audience": "https://elsewhere"]))
        foreign.isMeantForOthers = true
        kinds += [custom, foreign]
        while try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(expiring)])["valid"] == true {
            try await served.betweenQuestions()
        }
        return kinds + [withToken("an expired token", expiring)]
    }

    /// One caller for each permission. A role's permission appears in `holds` as `role:PERMISSION`.
    private static func roleHolders(_ served: ServedMember) async throws -> [KindOfCaller] {
        var older = withToken("a token that is older than its role", try await served.mint("o", ["role:tokens"]))
        older.challenge = tooLittle
        var kinds = [older]
        for name in ["tokens", "certificates", "revoke", "audit", "backup", "introspect", "clients"] {
            let role: JSON = ["name": .string(name), "allow": [.string(name)], "subjects": ["**"], "audiences": ["**"]]
            _ = try await served.operate("POST", "/1.0/roles", role)
            kinds.append(
                withToken("a role that allows \(name)", try await served.mint("h", ["role:\(name)"]), ["role:\(name)"]))
        }
        return kinds + [try await withSecret("a client with a role", ["role:revoke"], ["role:revoke"], served)]
    }

    private static func trusted(_ served: ServedMember, _ more: JSONObject = [:]) async throws -> TestClient {
        let client = try TestClient()
        var body: JSONObject = ["type": "client", "certificate": .string(client.certificate.pem), "restricted": false]
        for member in more.members { body[member.name] = member.value }
        _ = try await served.operate("POST", "/1.0/certificates", .object(body))
        return client
    }

    private static func certificates(_ served: ServedMember) async throws -> [KindOfCaller] {
        let full = try await trusted(served)
        let restricted = try await trusted(served, ["restricted": true, "projects": ["p"]])
        let metrics = try await trusted(served, ["type": "metrics"])
        let stranger = try TestClient()
        let revoked = try await trusted(served)
        let removed = try await trusted(served)
        let open = ServedMember.Channel.tlsWith(removed.certificate).info
        guard try await served.send("GET", "/1.0/keys", over: .opened(open)).status == 200 else { return [] }
        _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(revoked.fingerprint)])
        _ = try await served.operate("DELETE", "/1.0/certificates/\(removed.fingerprint)")
        let bound = try await served.mint("b", ["admin"], ["certificate_fingerprint": .string(stranger.fingerprint)])
        var ofRestricted = withToken(
            "a restricted certificate's token", try restricted.token(seconds: 3_600, ["scope": "admin"]), ["restricted"]
        )
        ofRestricted.challenge = Self.restricted
        return [
            withCertificate("a certificate", full.certificate, administrators.union(["client-certificate"])),
            withToken("a certificate's token", try full.token(seconds: 3_600), administrators),
            withToken("a certificate's token for less", try full.token(seconds: 3_600, ["scope": "read"]), readers),
            withCertificate("a restricted certificate", restricted.certificate, ["restricted", "client-certificate"]),
            ofRestricted,
            withCertificate("a metrics certificate", metrics.certificate, ["metrics"]),
            withToken("a metrics certificate's token", try metrics.token(seconds: 3_600)),
            withCertificate("a stranger's certificate", stranger.certificate),
            withToken("a stranger's own token", try stranger.token(seconds: 3_600)),
            withCertificate("a revoked certificate", revoked.certificate),
            withToken("a revoked certificate's token", try revoked.token(seconds: 3_600)),
            KindOfCaller(name: "a certificate that was removed, on its open connection", channel: .opened(open)),
            withToken("a removed certificate's token", try removed.token(seconds: 3_600)),
            withToken("a bound token without its certificate", bound),
            KindOfCaller(
                name: "a bound token with its certificate", token: bound, channel: .tlsWith(stranger.certificate),
                holds: administrators,
                challenge: tooLittle),
        ]
    }

    private static func withSecret(_ name: String, _ scopes: [String], _ holds: Set<String>, _ served: ServedMember)
        async throws -> KindOfCaller
    {
        let made = try await served.operate(
            "POST", "/1.0/clients", ["name": .string(name), "scopes": .strings(scopes), "audiences": ["@cluster"]])
        let pair = (made["client_id"]?.stringValue ?? "") + ":" + (made["client_secret"]?.stringValue ?? "")
        return KindOfCaller(
            name: name, holds: holds.union(["client-secret"]),
            secret: "Authorization: Basic " + Base64.encode(Array(pair.utf8)))
    }

    private static func others(_ served: ServedMember) async throws -> [KindOfCaller] {
        let office = try TestAuthority("Office")
        let shop = try TestAuthority("Shop")
        _ = try await served.operate(
            "POST", "/1.0/authorities", ["certificate": .string(office.certificate.pem), "restricted": false])
        _ = try await served.operate(
            "POST", "/1.0/authorities", ["certificate": .string(shop.certificate.pem), "restricted": true])
        let node = Node(9)
        _ = try await served.operate(
            "POST", "/1.0/keys/import", MockTokenIssuer.merged(node.importing().objectValue ?? [:], ["admin": true]))
        let joining = try await served.operate("POST", "/1.0/cluster/members", ["server_name": "n4"])["metadata"]?[
            "secret"]?.stringValue
        let adding = try await served.operate(
            "POST", "/1.0/certificates", ["type": "client", "name": "c", "token": true])["metadata"]?["secret"]?
            .stringValue
        return [
            try await withSecret("a client with a secret", ["read", "reports"], readers, served),
            try await withSecret("a client with a secret that administers", ["admin"], administrators, served),
            KindOfCaller(name: "nobody"),
            withCertificate(
                "a certificate of an authority", try office.client(), administrators.union(["client-certificate"])),
            withCertificate(
                "a certificate of a restricted authority", try shop.client(), ["restricted", "client-certificate"]),
            withToken("a node's administrator", node.adminToken, administrators),
            withToken("a node's reader", node.readToken, readers),
            withToken("an unknown node's administrator", Node(8).adminToken),
            withToken("the secret of a join token", joining ?? ""),
            withToken("the secret of an add token", adding ?? ""),
            KindOfCaller(
                name: "root on the socket", channel: ServedMember.root, holds: administrators.union(["unix-socket"])),
            KindOfCaller(
                name: "the daemon's user on the socket", channel: .unix(userID: ServedMember.ownUserID),
                holds: administrators.union(["unix-socket"])),
            KindOfCaller(name: "another local user", channel: .unix(userID: 1_000), holds: ["unix-socket"]),
            KindOfCaller(name: "nobody, in clear", channel: .clear),
            KindOfCaller(
                name: "an administrator, in clear", token: served.adminToken, channel: .clear, holds: administrators),
        ]
    }
}

/// A CA that is external to the cluster.
struct TestAuthority {
    let certificate: Certificate
    private let key: PrivateKey

    init(_ name: String) throws {
        let now = WallClock.nowSeconds()
        key = try .generate(.p256)
        certificate = try Certificate.issue(
            CertificateTemplate(commonName: name, notBeforeAt: now - 60, notAfterAt: now + 86_400, isAuthority: true),
            publicKey: key.publicKey, issuer: nil, key: key)
    }

    func client() throws -> Certificate {
        let now = WallClock.nowSeconds()
        return try Certificate.issue(
            CertificateTemplate(
                commonName: "ci", notBeforeAt: now - 60, notAfterAt: now + 3_600, usages: [.clientAuth]),
            publicKey: PrivateKey.generate(.p256).publicKey, issuer: certificate, key: key)
    }
}
