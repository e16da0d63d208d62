import Crypto
import FoundationEssentials
import Intake
import JOSE
import Notation
import Subprocess
import Testing

/// A root CA, an intermediate CA and a client certificate issued by the intermediate. The `openssl` command converts
/// them to other file formats.
private struct Workshop {
    let folder = FileManager.default.temporaryDirectory.appending(
        path: "credence-intake-\(Hex.encode(SecureRandom.bytes(8)))")
    let rootKey = try? PrivateKey.generate(.p256)
    let root, middle, client, stranger: Certificate
    let key: PrivateKey

    init() throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let rootKey = try PrivateKey.generate(.p256)
        let middleKey = try PrivateKey.generate(.p256)
        key = try PrivateKey.generate(.p256)
        func template(_ name: String, _ isAuthority: Bool) -> CertificateTemplate {
            CertificateTemplate(
                commonName: name, notBeforeAt: 1_700_000_000, notAfterAt: 2_000_000_000, isAuthority: isAuthority,
                usages: isAuthority ? [] : [.clientAuth])
        }
        root = try Certificate.issue(template("Root", true), publicKey: rootKey.publicKey, issuer: nil, key: rootKey)
        middle = try Certificate.issue(
            template("Issuing", true), publicKey: middleKey.publicKey, issuer: root, key: rootKey)
        client = try Certificate.issue(
            template("alice", false), publicKey: key.publicKey, issuer: middle, key: middleKey)
        stranger = try Certificate.issue(
            template("bob", false), publicKey: rootKey.publicKey, issuer: nil, key: rootKey)
        try write("key", keyText)
        try write("chain", client.pem + middle.pem + root.pem)
        try write("client", client.pem)
    }

    var keyText: String {
        key.pkcs8().withSpan { bytes in PEM.encode(label: "PRIVATE KEY", bytes.indices.map { bytes[$0] }) }
    }

    func path(_ name: String) -> String { folder.appending(path: name).path }
    func write(_ name: String, _ text: String) throws { try Data(text.utf8).write(to: folder.appending(path: name)) }
    func read(_ name: String) throws -> [UInt8] { Array(try Data(contentsOf: folder.appending(path: name))) }

    func openssl(_ arguments: String...) async throws {
        let result = try await run(
            .name("openssl"), arguments: Arguments(arguments), output: .discarded, error: .string(limit: 1 << 16))
        #expect(result.terminationStatus.isSuccess, "\(arguments): \(result.standardError)")
    }

    func end() { try? FileManager.default.removeItem(at: folder) }
}

@Suite("Certificate and key files")
struct CertificateFileTests {
    @Test("the client certificate is found in a chain in any order, next to its key or surrounded by text")
    func chains() throws {
        let shop = try Workshop()
        defer { shop.end() }
        let client = shop.client.pem
        let middle = shop.middle.pem
        let root = shop.root.pem
        let bag = "Bag Attributes\n    localKeyID: 01 02\nsubject=CN = alice\n\n"
        for text in [
            client, client + middle + root, root + middle + client, middle + client, shop.keyText + client + middle,
            bag + client + bag + root, client + client,
            "Guten Tag,\n\n" + client.replacing("\n", with: "\n> ") + "\n-- \nAlice",
            client.replacing("\n", with: "\r\n"), client.replacing("\n", with: "\\n"),
            client.replacing("\n", with: " "),
            client.split(separator: "\n").map { "    \($0)" }.joined(separator: "\n"), "\u{FEFF}" + client,
            Base64.encode(shop.client.der), String(client.dropLast()),
        ] {
            let file = try CertificateFile(Array(text.utf8))
            #expect(try file.client() == shop.client, "\(text)")
            #expect(file.holdsPrivateKey == text.contains("PRIVATE KEY"))
        }
        #expect(try CertificateFile(Array((root + client).utf8)).authorityChain() == [shop.root])
        #expect(
            try CertificateFile(Array((root + middle + client).utf8)).chain(of: shop.key.publicKey) == [
                shop.client, shop.middle, shop.root,
            ])
    }

    @Test("Windows, Java and openssl file formats yield the same certificate")
    func containers() async throws {
        let shop = try Workshop()
        defer { shop.end() }
        let client = shop.path("client")
        let chain = shop.path("chain")
        let key = shop.path("key")
        try await shop.openssl("x509", "-in", client, "-outform", "DER", "-out", shop.path("der"))
        try await shop.openssl(
            "x509", "-in", client, "-trustout", "-addtrust", "clientAuth", "-setalias", "a", "-out",
            shop.path("trusted"))
        try await shop.openssl("crl2pkcs7", "-nocrl", "-certfile", chain, "-out", shop.path("p7b"))
        try await shop.openssl(
            "crl2pkcs7", "-nocrl", "-certfile", chain, "-outform", "DER", "-out", shop.path("p7b.der"))
        try await shop.openssl(
            "pkcs12", "-export", "-in", chain, "-inkey", key, "-passout", "pass:", "-out", shop.path("open.p12"))
        for name in ["der", "trusted", "p7b", "p7b.der", "open.p12"] {
            #expect(try CertificateFile(try shop.read(name)).client() == shop.client, "\(name)")
        }
        let labeledByADCS = String(decoding: try shop.read("p7b"), as: UTF8.self).replacing(
            "PKCS7", with: "CERTIFICATE")
        #expect(try CertificateFile(Array(labeledByADCS.utf8)).client() == shop.client)
        // Covers the legacy encryption of Windows 7, macOS and OpenSSL 1, and the default of OpenSSL 3.
        for options in [["-legacy"], []] {
            try await shop.openssl(
                "pkcs12", "-export", "-in", chain, "-inkey", key, "-passout", "pass:gehéim", "-out", shop.path("p12"),
                options.first ?? "-nomaciter")
            let bytes = try shop.read("p12")
            #expect(throws: CertificateFile.Flaw.passphraseWanted) { try CertificateFile(bytes) }
            #expect(throws: CertificateFile.Flaw.wrongPassphrase) {
                try CertificateFile(bytes, passphrase: SecretBytes([1]))
            }
            let file = try CertificateFile(bytes, passphrase: SecretBytes(Array("gehéim".utf8)))
            #expect(try file.client() == shop.client && file.holdsPrivateKey && file.certificates.count == 3)
            #expect(
                try KeyFile.key(bytes, passphrase: SecretBytes(Array("gehéim".utf8))).publicKey == shop.key.publicKey)
        }
    }

    @Test("a certificate file sent by a client has no private key parsed and no PKCS #12 archive decrypted")
    func sent() async throws {
        let shop = try Workshop()
        defer { shop.end() }
        let file = try CertificateFile(sent: shop.keyText + shop.client.pem + shop.middle.pem)
        #expect(try file.holdsPrivateKey && file.client() == shop.client)
        #expect(try CertificateFile(sent: Base64.encode(shop.client.der)).client() == shop.client)
        try await shop.openssl(
            "pkcs12", "-export", "-in", shop.path("client"), "-inkey", shop.path("key"), "-passout", "pass:", "-out",
            shop.path("p12"))
        let archive = Base64.encode(try shop.read("p12"))
        #expect(throws: CertificateFile.Flaw.holdsOther("a private key", hasPrivateKey: true)) {
            try CertificateFile(sent: archive)
        }
        #expect(throws: KeyFile.Flaw.unreadable) { try KeyFile.key(sent: archive) }
        #expect(try KeyFile.key(sent: shop.keyText).publicKey == shop.key.publicKey)
        let many = try (0...CertificateFile.sentCountMax).map { number in
            try Certificate.issue(
                CertificateTemplate(commonName: "\(number)", notBeforeAt: 0, notAfterAt: 9),
                publicKey: shop.key.publicKey, issuer: nil, key: shop.key
            ).pem
        }
        #expect(throws: CertificateFile.Flaw.tooMany) { try CertificateFile(sent: many.joined()) }
        #expect(try CertificateFile(sent: many.dropFirst().joined()).certificates.count == CertificateFile.sentCountMax)
    }

    @Test("a chain of CAs is sorted from its root, and a bundle of unrelated CAs is rejected as what it is")
    func authorityChain() throws {
        let shop = try Workshop()
        defer { shop.end() }
        for order in [[shop.root, shop.middle], [shop.middle, shop.client, shop.root]] {
            #expect(
                try CertificateFile(sentChain: order.map(\.pem).joined()).authorityChain() == [shop.root, shop.middle])
        }
        let others = try (0...CertificateFile.chainCountMax).map { number in
            var template = CertificateTemplate(commonName: "\(number)", notBeforeAt: 0, notAfterAt: 9)
            template.isAuthority = true
            return try Certificate.issue(template, publicKey: shop.key.publicKey, issuer: nil, key: shop.key)
        }
        #expect(throws: CertificateFile.Flaw.severalChains([shop.root, others[0]].map(CertificateFile.name))) {
            try CertificateFile(sentChain: shop.root.pem + others[0].pem).authorityChain()
        }
        let bundle = others.map(\.pem).joined()
        #expect(try CertificateFile(Array(bundle.utf8)).certificates == others)
        #expect(throws: CertificateFile.Flaw.chainTooLong(count: others.count)) {
            try CertificateFile(Array(bundle.utf8)).authorityChain()
        }
        #expect(throws: CertificateFile.Flaw.chainTooLong(count: others.count)) {
            try CertificateFile(sentChain: bundle)
        }
        #expect(throws: CertificateFile.Flaw.tooMany) { try CertificateFile(sent: bundle) }
    }

    @Test("an ambiguous file is rejected with both candidates, and other content is rejected with its type")
    func refusals() throws {
        let shop = try Workshop()
        defer { shop.end() }
        #expect(
            throws: CertificateFile.Flaw.severalClients([
                "alice (\(shop.client.fingerprint.prefix(12)))", "bob (\(shop.stranger.fingerprint.prefix(12)))",
            ])
        ) {
            try CertificateFile(Array((shop.client.pem + shop.stranger.pem).utf8)).client()
        }
        #expect(throws: CertificateFile.Flaw.holdsOther("a private key", hasPrivateKey: true)) {
            try CertificateFile(Array(shop.keyText.utf8))
        }
        #expect(throws: CertificateFile.Flaw.holdsOther("a certificate request", hasPrivateKey: false)) {
            try CertificateFile(Array(PEM.encode(label: "CERTIFICATE REQUEST", [1]).utf8))
        }
        for bytes in [[], [0x30], Array("hello".utf8), Array(repeating: 0x30, count: 500)] as [[UInt8]] {
            #expect(throws: CertificateFile.Flaw.unreadable) { try CertificateFile(bytes) }
        }
        for text in [
            String(shop.client.pem.dropLast(40)), shop.client.pem.replacing("-----", with: "—–"),
            shop.client.pem.replacing("MII", with: "M…"),
        ] {
            #expect(throws: CertificateFile.Flaw.broken) { try CertificateFile(Array(text.utf8)) }
            #expect(throws: KeyFile.Flaw.broken) { try KeyFile.key(Array(text.utf8)) }
        }
        #expect(throws: CertificateFile.Flaw.foreignKey) {
            try CertificateFile(Array(shop.client.pem.utf8)).chain(of: PrivateKey.generate(.p256).publicKey)
        }
    }

    @Test("a private key is read from every format, encrypted or not")
    func keys() async throws {
        let shop = try Workshop()
        defer { shop.end() }
        let key = shop.path("key")
        let secret = SecretBytes(Array("x y".utf8))
        try await shop.openssl("ec", "-in", key, "-out", shop.path("sec1"))
        try await shop.openssl(
            "pkcs8", "-topk8", "-nocrypt", "-in", key, "-outform", "DER", "-out", shop.path("pkcs8.der"))
        try await shop.openssl("ec", "-in", key, "-outform", "DER", "-out", shop.path("sec1.der"))
        for name in ["key", "sec1", "pkcs8.der", "sec1.der"] {
            #expect(try KeyFile.key(try shop.read(name)).publicKey == shop.key.publicKey, "\(name)")
        }
        #expect(try KeyFile.key(Array((shop.client.pem + shop.keyText).utf8)).publicKey == shop.key.publicKey)

        try await shop.openssl("pkey", "-in", key, "-aes256", "-passout", "pass:x y", "-out", shop.path("pkcs8.enc"))
        try await shop.openssl("ec", "-in", key, "-aes128", "-passout", "pass:x y", "-out", shop.path("sec1.enc"))
        try await shop.openssl(
            "pkcs8", "-topk8", "-in", key, "-passout", "pass:x y", "-outform", "DER", "-out", shop.path("enc.der"))
        for name in ["pkcs8.enc", "sec1.enc", "enc.der"] {
            let bytes = try shop.read(name)
            #expect(try KeyFile.key(bytes, passphrase: secret).publicKey == shop.key.publicKey, "\(name)")
            #expect(throws: KeyFile.Flaw.passphraseWanted, "\(name)") { try KeyFile.key(bytes) }
            #expect(throws: KeyFile.Flaw.wrongPassphrase, "\(name)") {
                try KeyFile.key(bytes, passphrase: SecretBytes([1]))
            }
        }
        #expect(throws: KeyFile.Flaw.holdsOther("a certificate")) { try KeyFile.key(Array(shop.client.pem.utf8)) }
        #expect(throws: KeyFile.Flaw.holdsOther("a certificate")) { try KeyFile.key(shop.client.der) }
        #expect(throws: KeyFile.Flaw.ofOpenSSH) {
            try KeyFile.key(Array(PEM.encode(label: "OPENSSH PRIVATE KEY", [1]).utf8))
        }
    }

    @Test("only the certificate request is extracted from a file that also contains its key")
    func requests() throws {
        let shop = try Workshop()
        defer { shop.end() }
        let der = try CertificateRequest.make(commonName: "alice", uriNames: [], key: shop.key)
        let pem = PEM.encode(label: "CERTIFICATE REQUEST", der)
        for text in [
            pem, shop.keyText + pem,
            pem.replacing("REQUEST", with: "REQUEST").replacing("BEGIN CERT", with: "BEGIN NEW CERT").replacing(
                "END CERT", with: "END NEW CERT"),
        ] {
            #expect(try RequestFile.pem(Array(text.utf8)) == pem)
        }
        #expect(try RequestFile.pem(der) == pem)
        #expect(throws: RequestFile.Flaw.holdsOther("a private key")) { try RequestFile.pem(Array(shop.keyText.utf8)) }
    }

    @Test("a JWKS yields its only private key, or the one with the given key ID")
    func keySets() throws {
        let one: JSON = ["kty": "oct", "k": "AAAA", "kid": "a"]
        let two: JSON = ["kty": "OKP", "crv": "Ed25519", "d": "x", "kid": "b"]
        let open: JSON = ["kty": "OKP", "crv": "Ed25519", "x": "x", "kid": "b"]
        #expect(try KeySetFile.key(one)["kid"] == "a" && KeySetFile.key(["keys": [one]])["kid"] == "a")
        #expect(try KeySetFile.key(["keys": [open, two]])["d"] == "x")
        #expect(try KeySetFile.key(["keys": [one, two]], keyID: "b")["kid"] == "b")
        #expect(throws: KeySetFile.Flaw.several(["a", "b"])) { try KeySetFile.key(["keys": [one, two]]) }
        #expect(throws: KeySetFile.Flaw.none) { try KeySetFile.key(["keys": [open]]) }
        #expect(throws: KeySetFile.Flaw.notJSON) { try KeySetFile.key([0x31]) }
    }
}
