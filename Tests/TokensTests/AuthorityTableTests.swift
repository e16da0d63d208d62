import Crypto
import FoundationEssentials
import Notation
import TestTraits
import Testing
import Tokens
import TrustStore

/// The `openssl` command makes a root, a middle and an issuing CA, breaks one rule in each case, and judges; so do we.
@Suite("Our verdict about a chain is that of openssl verify", .timeLimit(.minutes(30)))
struct AuthorityTableTests {
    private typealias Shop = OpenSSLWorkshop
    private static let day: Int64 = 86_400

    private struct Case {
        var name: String
        var leaf = "leaf"
        /// Between the leaf and the root, both for `openssl` and, where there are lists, authorities of ours.
        var sent = ["issuing", "middle"]
        var root = "root"
        /// By the authority that made them.
        var lists: [(list: String, of: String)] = []
        var days: Int64 = 0
        var isAccepted: Bool
        var lacksPolicy = false
    }

    @Test("over all cases, with and without revocation", .slow)
    func table() async throws {
        let shop = try Shop()
        try await prepare(shop)
        let all = [("root-empty", "root"), ("middle-empty", "middle"), ("issuing-empty", "issuing")]
        let cases: [Case] = [
            Case(name: "a good chain", isAccepted: true),
            Case(name: "sent in another order", sent: ["middle", "issuing"], isAccepted: true),
            Case(name: "the issuing CA was not sent", sent: ["middle"], isAccepted: false),
            Case(name: "nothing was sent", sent: [], isAccepted: false),
            Case(name: "another root", root: "other", isAccepted: false),
            Case(name: "a root of the same name and another key", root: "namesake", isAccepted: false),
            Case(name: "wrong issuer: same name, another key", leaf: "forged", isAccepted: false),
            Case(name: "the leaf has expired", leaf: "short", days: 2, isAccepted: false),
            Case(name: "the leaf is not valid yet", days: -1, isAccepted: false),
            Case(name: "the issuing CA has expired", leaf: "under-short", sent: ["short-ca", "middle"], days: 2, isAccepted: false),
            Case(name: "all have expired", days: 4000, isAccepted: false),
            Case(name: "for servers only", leaf: "server", isAccepted: false),
            Case(name: "no extended key usage", leaf: "any-usage", isAccepted: true),
            Case(name: "the key may not sign", leaf: "encipher", isAccepted: false),
            Case(name: "a critical extension nobody knows", leaf: "unknown-extension", isAccepted: false),
            Case(name: "an RSA key of 1,024 bits", leaf: "weak", isAccepted: false),
            Case(name: "missing key usage: the CA may not sign certificates", leaf: "under-no-sign", sent: ["no-sign", "middle"], isAccepted: false),
            Case(name: "the CA is none", leaf: "under-no-ca", sent: ["no-ca", "middle"], isAccepted: false),
            Case(name: "the CA does not say that it is one", leaf: "under-silent", sent: ["silent", "middle"], isAccepted: false),
            Case(name: "the CA is for servers only", leaf: "under-server-ca", sent: ["server-ca", "middle"], isAccepted: false),
            Case(name: "the CA's basic constraints are not critical", leaf: "under-lax", sent: ["lax", "middle"], isAccepted: true),
            Case(name: "the CA has no key usage and no key identifiers", leaf: "under-bare", sent: ["bare"], isAccepted: true),
            Case(name: "the required policy", leaf: "with-policy", sent: ["policed"], isAccepted: true),
            Case(name: "another policy than the required one", leaf: "other-policy", sent: ["policed"], isAccepted: false, lacksPolicy: true),
            Case(name: "no policy although one is required", leaf: "no-policy", sent: ["policed"], isAccepted: false, lacksPolicy: true),
            Case(name: "path length exceeded", leaf: "too-deep", sent: ["deep", "narrow"], isAccepted: false),
            Case(name: "a name that the CA may not give", leaf: "outside", sent: ["named"], isAccepted: false),
            Case(name: "a name that the CA may give", leaf: "inside", sent: ["named"], isAccepted: true),
            Case(name: "lists that name others", lists: all, isAccepted: true),
            Case(name: "the leaf is revoked", lists: [all[0], all[1], ("issuing-leaf", "issuing")], isAccepted: false),
            Case(name: "the issuing CA is revoked", lists: [all[0], ("middle-issuing", "middle"), all[2]], isAccepted: false),
            Case(name: "the middle CA is revoked", lists: [("root-middle", "root"), all[1], all[2]], isAccepted: false),
            Case(name: "the issuing CA's list is overdue", lists: [("root-long", "root"), ("middle-long", "middle"), all[2]], days: 8, isAccepted: false),
            Case(name: "none of the lists is overdue yet", lists: [("root-long", "root"), ("middle-long", "middle"), all[2]], days: 6, isAccepted: true),
            Case(name: "the middle CA's list is overdue", lists: [("root-long", "root"), all[1], ("issuing-long", "issuing")], days: 8, isAccepted: false),
            Case(name: "the issuing CA has no list, the others do", lists: [all[0], all[1]], isAccepted: false),
            Case(name: "the middle CA has no list", lists: [all[0], all[2]], isAccepted: false),
            Case(name: "a list signed by another key of the same name", lists: [all[0], all[1], ("forged-list", "issuing")], isAccepted: false),
            Case(name: "a list with a critical extension nobody knows", lists: [all[0], all[1], ("odd-list", "issuing")], isAccepted: false),
        ]
        #expect(cases.count >= 20)
        let made = Int64(Date().timeIntervalSince1970)
        for one in cases {
            let now = made + one.days * Self.day
            let theirs = try await shop.accepts(one.leaf, sent: one.sent, root: one.root, lists: one.lists.map(\.list), at: now)
            let ours = try accepts(one, shop, at: now)
            #expect(ours == theirs, "\(one.name): ours \(ours), openssl \(theirs)")
            #expect(ours == one.isAccepted, "\(one.name)")
        }
    }

    private func accepts(_ one: Case, _ shop: Shop, at now: Int64) throws -> Bool {
        var world = AuthorityWorld(now: now)
        world.trust(try shop.certificate(one.root))
        // Whoever has a list is an authority here.
        if !one.lists.isEmpty { for name in one.sent { world.trust(try shop.certificate(name)) } }
        for (list, authority) in one.lists {
            // A list that is refused is not held.
            try? world.hold(shop.read("\(list).crl"), of: shop.certificate(authority))
        }
        let (leaf, sent) = (try shop.certificate(one.leaf), try one.sent.map(shop.certificate))
        let refusal = world.refusal(leaf, sent: sent)
        let explained = CertificateExplainer.explain(leaf, sent: sent, in: world.view, now: now)
        #expect(explained.reason == refusal && explained.steps.contains { $0.outcome == .fail } == (refusal != nil), "\(one.name): \(explained)")
        if one.lacksPolicy { #expect("\(explained)".contains("requires a certificate policy"), "\(explained)") }
        return refusal == nil
    }

    private static let noKeyIDs = ["subjectKeyIdentifier=none", "authorityKeyIdentifier=none"]

    @Test("a CA needs CA:TRUE and the right purpose")
    func standardRules() async throws {
        let shop = try Shop()
        try await shop.root("root")
        let bare = ["basicConstraints=CA:TRUE"] + Self.noKeyIDs
        try await shop.issue("bare", by: "root", extensions: bare)
        try await shop.issue("server", by: "root", extensions: bare + ["extendedKeyUsage=serverAuth"])
        try await shop.root("silent", extensions: ["keyUsage=keyCertSign"])
        try await shop.issue("leaf", by: "silent", extensions: Shop.client)
        let now = Int64(Date().timeIntervalSince1970)
        #expect(try shop.certificate("bare").flawAsAuthority(at: now) == nil)
        #expect(try shop.certificate("server").flawAsAuthority(at: now)?.contains("purpose") == true)
        #expect(try !accepts(Case(name: "no CA:TRUE", sent: [], root: "silent", isAccepted: false), shop, at: now))
    }

    @Test("a hint names the certificate that has the defect")
    func hints() async throws {
        let shop = try Shop()
        let serverOnly = ["extendedKeyUsage=serverAuth"]
        try await shop.root("root")
        try await shop.root("stranger")
        try await shop.issue("server", by: "root", extensions: serverOnly)
        try await shop.issue("web-ca", by: "root", extensions: ["basicConstraints=CA:TRUE"] + serverOnly)
        try await shop.issue("below", by: "web-ca", extensions: Shop.client)
        try await shop.issue("foreign", by: "stranger", extensions: Shop.client)
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970))
        world.trust(try shop.certificate("root"))
        func hint(_ leaf: String, sending sent: String...) throws -> String {
            let explained = CertificateExplainer.explain(
                try shop.certificate(leaf), sent: try sent.map(shop.certificate), in: world.view, now: world.now)
            return explained.steps.first { $0.outcome == .fail }?.hint ?? ""
        }
        #expect(try hint("server").hasPrefix("this is a server certificate"))
        #expect(try hint("below", sending: "web-ca").contains("the CA at depth 1"))
        #expect(try hint("foreign").contains("is not a trusted CA"))
        #expect(try hint("foreign", sending: "stranger").contains("root CA that is not trusted"))
    }

    @Test("clients without key identifiers work under both keys of a rekeyed CA, and under no other")
    func rekeyed() async throws {
        let shop = try Shop()
        for name in ["old", "new", "stranger"] {
            try await shop.root(name, subject: "office")
            try await shop.issue("under-\(name)", by: name, extensions: Shop.client + Self.noKeyIDs)
        }
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970))
        for name in ["old", "new"] { world.trust(try shop.certificate(name)) }
        for name in ["old", "new", "stranger"] {
            #expect(try (world.refusal(shop.certificate("under-\(name)")) == nil) == (name != "stranger"), "\(name)")
        }
    }

    @Test("removing a root is reported if it would lift the policy constraints of a CA below it")
    func freedFromPolicy() async throws {
        let shop = try Shop()
        try await shop.root("root")
        try await shop.issue("plain", by: "root", extensions: Shop.authority)
        try await shop.issue("policed", by: "root", extensions: Shop.authority + ["policyConstraints=requireExplicitPolicy:0"])
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970))
        for name in ["root", "plain", "policed"] { world.trust(try shop.certificate(name)) }
        let removal = world.view.removal(ofAuthority: try shop.certificate("root").fingerprint, at: world.now)
        #expect(try removal.freed == [shop.certificate("policed").fingerprint])
    }

    @Test("adding a root says that the policy constraints of a CA below it begin to apply")
    func boundByPolicy() async throws {
        let shop = try Shop()
        try await shop.root("root")
        try await shop.issue("policed", by: "root", extensions: Shop.authority + ["policyConstraints=requireExplicitPolicy:1"])
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970))
        var mentions: [Bool] = []
        for name in ["policed", "root"] {
            let before = world.view
            world.trust(try shop.certificate(name))
            mentions.append(AuthorityImpact(from: before, to: world.view, at: world.now).warnings.joined().contains("policy constraints"))
        }
        #expect(mentions == [false, true])
    }

    private func prepare(_ shop: Shop) async throws {
        func leaf(_ name: String, _ issuer: String, days: Int = 30, _ extensions: [String] = Shop.client) async throws {
            try await shop.issue(name, by: issuer, days: days, extensions: extensions)
        }
        func authority(_ name: String, _ issuer: String, days: Int = 1000, _ extensions: [String] = Shop.authority) async throws {
            try await shop.issue(name, by: issuer, days: days, extensions: extensions)
        }
        try await shop.root("root")
        try await shop.root("other")
        try await shop.root("namesake", subject: "root")
        try await authority("middle", "root")
        try await authority("issuing", "middle")
        try await leaf("leaf", "issuing")
        try await shop.root("impostor", subject: "issuing")
        try await leaf("forged", "impostor")
        try await leaf("short", "issuing", days: 1)
        try await authority("short-ca", "middle", days: 1)
        try await leaf("under-short", "short-ca")
        try await leaf("server", "issuing", Array(Shop.client.prefix(2)) + ["extendedKeyUsage=serverAuth"])
        try await leaf("any-usage", "issuing", Array(Shop.client.prefix(2)))
        try await leaf("encipher", "issuing", ["basicConstraints=critical,CA:FALSE", "keyUsage=critical,keyEncipherment", "extendedKeyUsage=clientAuth"])
        try await leaf("unknown-extension", "issuing", Shop.client + ["1.3.6.1.4.1.99999.1=critical,ASN1:NULL"])
        try await shop.issue("weak", by: "issuing", key: ["-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:1024"], extensions: Shop.client)
        for (name, extensions) in [
            ("no-sign", ["basicConstraints=critical,CA:TRUE", "keyUsage=critical,cRLSign"]),
            ("no-ca", ["basicConstraints=critical,CA:FALSE", "keyUsage=critical,digitalSignature"]),
            ("silent", ["keyUsage=critical,digitalSignature"]),
            ("lax", ["basicConstraints=CA:TRUE", Shop.authority[1]]),
            ("server-ca", Shop.authority + ["extendedKeyUsage=serverAuth"]),
        ] {
            try await authority(name, "middle", extensions)
            try await leaf("under-\(name)", name)
        }
        try await authority("bare", "root", ["basicConstraints=CA:TRUE"] + Self.noKeyIDs)
        try await leaf("under-bare", "bare", Shop.client + Self.noKeyIDs)
        try await authority("policed", "root", Shop.authority + ["certificatePolicies=2.999.1", "policyConstraints=critical,requireExplicitPolicy:0"])
        try await leaf("with-policy", "policed", Shop.client + ["certificatePolicies=2.999.1"])
        try await leaf("other-policy", "policed", Shop.client + ["certificatePolicies=2.999.2"])
        try await leaf("no-policy", "policed")
        try await authority("narrow", "root", ["basicConstraints=critical,CA:TRUE,pathlen:0", Shop.authority[1]])
        try await authority("deep", "narrow")
        try await leaf("too-deep", "deep")
        try await authority("named", "root", Shop.authority + ["nameConstraints=critical,permitted;DNS:inside.test"])
        try await leaf("outside", "named", Shop.client + ["subjectAltName=DNS:outside.test"])
        try await leaf("inside", "named", Shop.client + ["subjectAltName=DNS:a.inside.test"])
        let stranger = Hex.encode([0x11] + SecureRandom.bytes(15))
        for name in ["root", "middle", "issuing"] {
            try await shop.revocationList("\(name)-empty", by: name, revoked: [stranger])
            try await shop.revocationList("\(name)-long", by: name, days: 20)
        }
        try await shop.revocationList("issuing-leaf", by: "issuing", revoked: ["leaf", stranger])
        try await shop.revocationList("middle-issuing", by: "middle", revoked: ["issuing"])
        try await shop.revocationList("root-middle", by: "root", revoked: ["middle"])
        try await shop.revocationList("forged-list", by: "impostor")
        try await shop.revocationList("odd-list", by: "issuing", extensions: ["1.3.6.1.4.1.99999.1=critical,ASN1:NULL"])
    }
}
