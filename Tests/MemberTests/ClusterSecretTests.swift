import Intake
import JOSE
import Notation
import Testing

@testable import Cluster

@Suite("The cluster secret")
struct ClusterSecretTests {
    private static let old = String(repeating: "o", count: 32)
    private static let new = String(repeating: "n", count: 32)
    private static let binding = [UInt8](repeating: 7, count: 32)

    private func secret(_ text: String) throws(ClusterSecret.Flaw) -> ClusterSecret {
        try ClusterSecret(file: Array(text.utf8))
    }

    private func isAccepted(_ prover: String, by verifier: String) throws -> Bool {
        try secret(verifier).accepts(
            secret(prover).proof(as: .client, channelBinding: Self.binding), from: .client, channelBinding: Self.binding
        )
    }

    @Test("a proof is valid only for its role and its connection")
    func binding() throws {
        let secret = try secret(Self.old)
        let proof = secret.proof(as: .client, channelBinding: Self.binding)
        #expect(secret.accepts(proof, from: .client, channelBinding: Self.binding))
        #expect(!secret.accepts(proof, from: .server, channelBinding: Self.binding))
        #expect(!secret.accepts(proof, from: .client, channelBinding: Self.binding.dropLast() + [8]))
        #expect(!secret.accepts(proof, from: .client, channelBinding: nil))
        #expect(!secret.accepts([], from: .client, channelBinding: Self.binding))
        #expect(!secret.accepts(secret.proof(as: .client, channelBinding: []), from: .client, channelBinding: []))
        #expect(!"\(secret)".contains(Self.old))
    }

    @Test("each step of a rotation is compatible with the next, and the last rejects the old secret")
    func rotation() throws {
        let steps = [Self.old, "\(Self.old)\n\(Self.new)", "\(Self.new)\n\(Self.old)", Self.new]
        for (one, next) in zip(steps, steps.dropFirst()) {
            #expect(try isAccepted(one, by: next) && isAccepted(next, by: one))
        }
        #expect(try !isAccepted(steps[0], by: steps[3]) && !isAccepted(steps[1], by: steps[3]))
    }

    @Test("line ends and surrounding whitespace are not part of a secret")
    func whitespace() throws {
        #expect(try isAccepted("\u{FEFF}\r\n \(Self.old)\t\r\n\n", by: Self.old))
    }

    @Test("a line in UTF-16 is the same secret")
    func utf16() throws {
        let wide: [UInt8] = [0xFF, 0xFE] + "\(Self.old)\r\n".utf8.flatMap { [$0, 0] }
        let proof = try ClusterSecret(file: wide).proof(as: .client, channelBinding: [1])
        #expect(try proof == secret(Self.old).proof(as: .client, channelBinding: [1]))
    }

    @Test("a file without a usable secret is rejected")
    func flaws() {
        #expect(throws: ClusterSecret.Flaw.empty) { try secret(" \n") }
        #expect(throws: ClusterSecret.Flaw.tooShort(line: 3)) { try secret("\(Self.old)\n\n\(Self.new.dropLast()) \n") }
        #expect(throws: Never.self) { try secret(String(repeating: Self.old + "\n", count: ClusterSecret.countMax)) }
        #expect(throws: ClusterSecret.Flaw.tooMany) {
            try secret(String(repeating: Self.old + "\n", count: ClusterSecret.countMax + 1))
        }
    }

    @Test("random bytes are rejected, or make a secret that accepts its own proof")
    func seeded() {
        var generator = SplitMix64(seed: 1)
        var accepted = 0
        for count in 0..<500 {
            let bytes = (0..<count).map { _ in
                UInt8(generator.next() >> 56)
            }
            guard let secret = try? ClusterSecret(file: bytes) else { continue }
            accepted += 1
            #expect(count >= ClusterSecret.bytesMin)
            #expect(
                secret.accepts(
                    secret.proof(as: .server, channelBinding: Self.binding), from: .server, channelBinding: Self.binding
                ))
        }
        #expect((100..<468).contains(accepted))
    }

    @Test("messages survive encoding, and an invalid name or an unknown state is rejected")
    func messages() throws {
        let hex = String(repeating: "ab", count: 32)
        let contents: [BootstrapResponse.Content] = [
            .empty(BootstrapPlan.Candidate(instance: "i", addresses: ["a:1"], peers: ["a:1", "b:1"])),
            .member(cluster: "c"), .member(cluster: "c", isTestCopy: true),
            .admitted(
                JoinToken(serverName: "m", fingerprint: hex, addresses: ["a:1"], secret: hex, expiresAt: 1_800_000_000)),
            .notAdmitted(reason: "r"),
        ]
        for response in contents.map({ BootstrapResponse(proof: [1], content: $0) }) {
            #expect(try BootstrapResponse(json: response.json) == response)
        }
        for request in [nil, "m1"].map({ BootstrapRequest(proof: [1], joiningName: $0) }) {
            #expect(try BootstrapRequest(json: request.json) == request)
        }
        #expect(throws: JSONFieldError.self) { try BootstrapRequest(json: ["proof": "AA", "server_name": "a/b"]) }
        #expect(throws: JSONFieldError.self) { try BootstrapResponse(json: ["proof": "AA", "state": "later"]) }
    }
}
