import API
import ArgumentParser
import EventLoop
import HTTP
import Notation
import Testing

@testable import Commands
@testable import credence

@Suite("Addresses and listener options")
struct ListenerOptionTests {
    private static func settings(_ flags: [String]) throws -> ServeSettings {
        try ServeSettings(try #require(try Credence.parseAsRoot(["serve"] + flags) as? Serve))
    }

    @Test("the limit of the signature cache is in MiB, and may be 0")
    func signatureCache() throws {
        for mebibytes in [0, 4_096] {
            let parsed: ServeSettings = try Self.settings([
                "--signature-cache", "\(mebibytes)", "--encrypt-keystore", "false",
            ])
            #expect(try parsed.serverOptions(join: nil, saveToken: nil).signatureCacheMebibytes == mebibytes)
        }
        for text in ["4097", "64M"] {
            #expect(throws: CommandFailure.self) { try Self.settings(["--signature-cache", text]) }
        }
    }

    @Test(
        "an address is accepted in its common forms",
        arguments: [
            ("auth.example", "auth.example:8443"), ("https://auth.example", "auth.example:443"),
            (" HTTPS://a:1/ ", "a:1"),
            ("https://a:8443/ui/#/tokens", "a:8443"), ("https://a/1.0", "a:443"), ("fd00::1", "[fd00::1]:8443"),
            ("[fd00::1]", "[fd00::1]:8443"), ("https://[::1]:9", "[::1]:9"), ("10.0.0.1", "10.0.0.1:8443"),
            ("http://a:1", nil), ("https://a/prefix", nil), ("https://user@a", nil), ("a:99999", nil), ("8443", nil),
            ("", nil), ("::1:8443", nil), ("fd00::1:443", nil), ("[::1:8443]", "[::1:8443]:8443"),
            ("fd00::8443", "[fd00::8443]:8443"), ("fd00::1:2", "[fd00::1:2]:8443"),
            ("eyJhbGciOiJIUzI1NiJ9.e30.c2ln", nil),
        ] as [(String, String?)])
    func forms(text: String, expected: String?) {
        #expect(AddressText.parse(text)?.description == expected)
    }

    @Test("a parsed address parses to itself", arguments: UInt64(1)...4)
    func stable(seed: UInt64) {
        let pieces = ["https://", "a", "10.0.0.1", ":", "::1", "[", "]", "/", "ui", "8443", " ", ".", "é"]
        var generator = SplitMix64(seed: seed)
        func roll(_ sides: Int) -> Int {
            Int(generator.next() >> 33) % sides
        }
        for _ in 0..<500 {
            let text = (0...roll(5)).map { _ in pieces[roll(pieces.count)] }.joined()
            guard let target = AddressText.parse(text) else { continue }
            #expect(AddressText.parse(target.description) == target, "seed \(seed): \(text)")
        }
    }

    @Test("advertised hosts and peers get the port of the listener")
    func ports() throws {
        let settings = try Self.settings([
            "--listen", ":9443", "--advertise", "m1", "--peer", "m2", "--peer", "https://m3:1/",
        ])
        #expect(
            settings.listen == "[::]:9443" && settings.advertise == ["m1:9443"]
                && settings.peers == ["m2:9443", "m3:1"])
    }

    @Test("by default no proxy is trusted, TLS 1.2 is off, and there is no shutdown delay")
    func defaults() throws {
        let plain = try Self.settings([])
        #expect(
            plain.listener.trustedProxies.networks.isEmpty && !plain.listener.allowsTLS12
                && plain.shutdownDelay == .zero)
        let set = try Self.settings([
            "--trusted-proxy", "10.0.0.0/8,::1", "--tls-min-version", "1.2", "--shutdown-delay", "10m",
        ])
        #expect(
            set.listener.trustedProxies.networks.count == 2 && set.listener.allowsTLS12
                && set.shutdownDelay == .seconds(600))
    }

    @Test(
        "an invalid value is a usage error",
        arguments: [
            ["--trusted-proxy", "balancer"], ["--client-address-from", "x-forwarded-for"],
            ["--client-address-from", "forwarded"],
            ["--tls-min-version", "1.1"], ["--shutdown-delay", "601"], ["--shutdown-delay", "soon"],
            ["--trusted-proxy", String(repeating: "10.0.0.1,", count: 257)],
        ])
    func invalid(flags: [String]) {
        let failure = #expect(throws: CommandFailure.self) { try Self.settings(flags) }
        #expect(failure?.status == .usage)
    }
}
