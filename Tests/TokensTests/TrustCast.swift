import Crypto
import JOSE

/// CAs and people with their certificates and keys. One CA is renewed and re-keyed. `openssl` generates them once for
/// many histories.
struct TrustCast: Sendable {
    struct Person: Sendable {
        let name: String
        let certificate: Certificate
        let key: PrivateKey
        let signing: JWSSigningKey

        var fingerprint: String { certificate.fingerprint }
    }

    let authorities: [Certificate]
    /// The intermediate certificates that every client sends with its own.
    let chain: [Certificate]
    let people: [Person]
    /// Two CRLs per CA, keyed by the CA's fingerprint. The second revokes more than the first.
    let lists: [String: [[UInt8]]]

    /// The time from which all certificates are valid, in Unix seconds.
    var beginsAt: Int64 { (authorities + chain + people.map(\.certificate)).map(\.notBeforeAt).max() ?? 0 }

    static func make() async throws -> TrustCast {
        let shop = try OpenSSLWorkshop()
        try await shop.root("root")
        try await shop.root("other")
        try await shop.issue("middle", by: "root", extensions: OpenSSLWorkshop.authority)
        try await shop.crossCertify("middle", as: "renewed", by: "root")
        try await shop.issue("rekeyed", subject: "middle", by: "root", extensions: OpenSSLWorkshop.authority)
        let issuers = ["ann": "root", "bob": "middle", "cid": "middle", "dot": "rekeyed", "eve": "other"]
        for (name, issuer) in issuers.sorted(by: { $0.key < $1.key }) {
            try await shop.issue(name, by: issuer, extensions: OpenSSLWorkshop.client)
        }
        let alone = ["fay", "gil", "hal"]
        for name in alone { try await shop.root(name, days: 30, extensions: OpenSSLWorkshop.client) }
        let revoked = [
            "root": [["ann"], ["ann", "middle"]], "middle": [["bob"], ["bob", "cid"]], "other": [[], ["eve"]],
        ]
        var lists: [String: [[UInt8]]] = [:]
        for (issuer, names) in revoked.sorted(by: { $0.key < $1.key }) {
            for (number, names) in names.enumerated() {
                try await shop.revocationList("\(issuer)\(number)", by: issuer, revoked: names)
                lists[try shop.certificate(issuer).fingerprint, default: []].append(shop.list("\(issuer)\(number)"))
            }
        }
        return TrustCast(
            authorities: try ["root", "middle", "other"].map(shop.certificate),
            chain: try ["middle", "renewed", "rekeyed"].map(shop.certificate),
            people: try (issuers.keys.sorted() + alone).map { name in
                let key = try PrivateKey(pem: String(decoding: shop.read("\(name).key"), as: UTF8.self))
                return Person(
                    name: name, certificate: try shop.certificate(name), key: key,
                    signing: try JWSSigningKey(.es256, secret: key.pkcs8()))
            }, lists: lists)
    }
}
