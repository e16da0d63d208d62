import Crypto
import FoundationEssentials
import JOSE
import Notation
import Testing

@testable import Commands

@Suite("Saving a renewed certificate and its key")
final class RenewableFilesTests {
    private struct Pair {
        let key: PrivateKey
        let certificate: Certificate

        var keyPEM: String { FileArgument.pem(key) }

        init() throws {
            key = try .generate(.p256)
            certificate = try .issue(
                CertificateTemplate(commonName: "c", notBeforeAt: 0, notAfterAt: 9), publicKey: key.publicKey,
                issuer: nil, key: key)
        }
    }

    private let directory: String
    private let old: Pair
    private let new: Pair

    init() throws {
        old = try Pair()
        new = try Pair()
        directory = FileManager.default.temporaryDirectory.path + "/credence-files-\(Hex.encode(SecureRandom.bytes(8)))"
        try FileManager.default.createDirectory(atPath: directory + "/real", withIntermediateDirectories: true)
    }

    deinit { TemporaryDirectory.remove(directory) }

    private func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(directory)/\(name)"))
    }

    private func read(_ name: String) throws -> String {
        String(decoding: try Data(contentsOf: URL(filePath: "\(directory)/\(name)")), as: UTF8.self)
    }

    private func link(_ name: String, to target: String) throws {
        try FileManager.default.createSymbolicLink(atPath: "\(directory)/\(name)", withDestinationPath: target)
    }

    private func names() throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: directory).sorted() }

    private func files(_ certificate: String, _ key: String) throws -> RenewableFiles {
        try RenewableFiles(certificatePath: "\(directory)/\(certificate)", keyPath: "\(directory)/\(key)")
    }

    private func renew(_ certificate: String, _ key: String) throws {
        let files: RenewableFiles = try files(certificate, key)
        try files.checkReplaceable()
        try files.install(new.certificate, new.key)
    }

    @Test(
        "a combined file keeps its order, its other blocks and its line breaks",
        arguments: ["\n", "\r\n", "\n    ", "\\n"])
    func combinedFile(lineBreak: String) throws {
        let others: String = try Pair().certificate.pem + PEM.encode(label: "DH PARAMETERS", [1, 2, 3])
        func content(_ pair: Pair) -> String {
            "# Key\n\(pair.keyPEM)# Chain\n\(pair.certificate.pem)\(others)# End".replacing("\n", with: lineBreak)
        }
        try write(content(old), to: "both.pem")
        try renew("both.pem", "real/../both.pem")
        #expect(try read("both.pem") == content(new))
        #expect(try names() == ["both.pem", "real"])
    }

    @Test(
        "two files that each have the certificate and the key are both renewed, also after a crash",
        arguments: [false, true])
    func twoCombinedFiles(isInterrupted: Bool) throws {
        let first: Pair = isInterrupted ? new : old
        try write(first.certificate.pem + first.keyPEM, to: "crt")
        try write(old.keyPEM + old.certificate.pem, to: "key")
        try renew("crt", "key")
        #expect(try read("crt") == new.certificate.pem + new.keyPEM)
        #expect(try read("key") == new.keyPEM + new.certificate.pem)
    }

    @Test("symbolic links stay, and their targets are renewed under one lock")
    func symbolicLinks() throws {
        try write(old.certificate.pem, to: "real/crt")
        try write(old.keyPEM, to: "real/key")
        try link("crt", to: "\(directory)/real/crt")
        try link("key", to: "real/current")
        try link("real/current", to: "key")
        let lock = try RenewalLock(for: "\(directory)/key")
        defer { lock.release() }
        #expect(throws: CommandFailure.self) { try RenewalLock(for: "\(directory)/real/key") }
        let next: PrivateKey = try files("crt", "key").createNextKey()
        #expect(try files("real/crt", "real/key").nextKey()?.publicKey == next.publicKey)
        try renew("crt", "key")
        #expect(try read("real/crt") == new.certificate.pem)
        #expect(try read("real/key") == new.keyPEM)
        #expect(try read("key") == new.keyPEM)
        #expect(try names() == ["crt", "key", "real"])
    }

    @Test("the next key that version 0.3.0 left beside a symbolic link is found")
    func earlierNextKey() throws {
        try write(old.certificate.pem + old.keyPEM, to: "real/pem")
        try link("pem", to: "real/pem")
        try write(new.keyPEM, to: "pem.next")
        #expect(try files("pem", "pem").nextKey()?.publicKey == new.key.publicKey)
    }

    @Test("a file with a second hard link is replaced, and that link keeps the old content")
    func hardLink() throws {
        try write(old.certificate.pem, to: "crt")
        try write(old.keyPEM, to: "key")
        try FileManager.default.linkItem(atPath: "\(directory)/key", toPath: "\(directory)/real/key")
        try files("crt", "key").checkReplaceable()
        try StagedFile.commit([StagedFile(new.keyPEM, for: "\(directory)/key", like: "\(directory)/key")])
        #expect(try String(contentsOfFile: "\(directory)/key", encoding: .utf8) == new.keyPEM)
        #expect(try String(contentsOfFile: "\(directory)/real/key", encoding: .utf8) == old.keyPEM)
        #expect(try names() == ["crt", "key", "real"])
    }

    @Test("a directory and a path with too many links are rejected")
    func unusablePaths() throws {
        for number in 0...FileLocation.linksMax { try link("\(number)", to: "\(number + 1)") }
        #expect(try FileLocation("\(directory)/1").name == "\(FileLocation.linksMax + 1)")
        for name in ["0", "real", "real/", "absent/file"] {
            #expect(throws: CommandFailure.self, "\(name)") { try FileLocation("\(directory)/\(name)") }
        }
    }

    @Test("any bytes outside the replaced blocks are kept")
    func randomDocuments() {
        var generator = SplitMix64(seed: 60)
        let pieces: [String] = ["-----BEGIN ", "-----END ", "-----", "-", "X", "\n", "\r\n", "\\n", " ", "é"]
        func noise() -> String { (0..<generator.next() % 12).map { _ in pieces[Int(generator.next() % 10)] }.joined() }
        for _ in 0..<500 {
            let before: String = noise()
            let after: String = noise()
            let bytes: [UInt8] = Array((before + after).utf8)
            #expect(PEMDocument.replacingBlocks(in: bytes) { _ in nil } == bytes)
            _ = PEMDocument.replacingBlocks(in: bytes) { _ in old.keyPEM }
            let prefix: String = before.replacing("BEGIN", with: "")
            let replaced: [UInt8] = PEMDocument.replacingBlocks(in: Array((prefix + old.keyPEM + after).utf8)) {
                $0 == Array(old.keyPEM.utf8.dropLast()) ? new.keyPEM : nil
            }
            #expect(replaced == Array((prefix + new.keyPEM + after).utf8))
        }
    }

    /// Its header is {"alg":"HS256"}, and its payload is {"sub":"a"}.
    private static let token: String = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0." + String(repeating: "A", count: 43)

    @Test("any text around a token is kept")
    func randomTokenFiles() {
        var generator = SplitMix64(seed: 60)
        func noise() -> [UInt8] { (0..<generator.next() % 40).map { _ in UInt8(truncatingIfNeeded: generator.next()) } }
        for _ in 0..<500 {
            let before: [UInt8] = noise() + [UInt8(ascii: "=")]
            let after: [UInt8] = [UInt8(ascii: "\n")] + noise()
            let document = TokenDocument(before + Array(Self.token.utf8) + after)
            #expect(document?.claims?.subject == "a")
            #expect(document?.replacingToken(with: "x") == before + [UInt8(ascii: "x")] + after)
        }
    }

    @Test("a token replaces a placeholder, but not a file with other content")
    func filesWithoutOneToken() {
        func replaced(_ text: String) -> [UInt8]? { TokenDocument(Array(text.utf8))?.replacingToken(with: "x") }
        for text in ["", "\n", "not a token\n"] { #expect(replaced(text) == [UInt8(ascii: "x")]) }
        for text in [old.keyPEM, "A=1\nB=2\n", "\(Self.token) \(Self.token)"] { #expect(replaced(text) == nil) }
    }
}
