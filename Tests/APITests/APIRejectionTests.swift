import Cluster
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("The explanation of a token that the API rejects", .timeLimit(.minutes(30)))
struct APIRejectionTests {
    private func token(_ client: TestClient, _ served: ServedMember, _ random: inout SplitMix64) async throws -> String
    {
        let issuer = try #require(served.member.view.state.cluster?.issuer)
        let audiences: [JSON?] = [nil, nil, "incus", .string(issuer), ["api.example", .string(issuer)], ["a", "b"]]
        var fields = JSONObject()
        fields["audience"] = audiences.randomElement(using: &random) ?? nil
        switch Int.random(in: 0..<6, using: &random) {
        case 0:
            fields["audience"] = fields["audience"] ?? "api.example"
            fields["api_key"] = true
            fields["name"] = .string("key-\(random.next())")
        case 1: fields["certificate_fingerprint"] = .string(client.fingerprint)
        case 2: fields["type"] = "at+jwt"
        case 3: break
        default:
            var claims: JSONObject = ["jti": .string("\(random.next())")]
            claims["aud"] = fields["audience"]
            let start: Int64 = [0, 0, 0, -3_000, 3_000].randomElement(using: &random) ?? 0
            return try client.token(from: start, claims)
        }
        return try await served.mint("alice", ["orders:read"], fields)
    }

    @Test(
        "an explanation has a failed step or a hint about the API exactly if the API rejects the token",
        arguments: 0..<UInt64(4))
    func agreement(seed: UInt64) async throws {
        try await ServedMember.with { served async throws in
            var random = SplitMix64(seed: seed)
            let client = try await served.trustNew("laptop", ["restricted": .bool(seed < 2)])
            if seed.isMultiple(of: 2) {
                _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["api_audience": "required"])
            }
            var outcomes: Set<[Bool]> = []
            for _ in 0..<60 {
                let token = try await token(client, served, &random)
                if Int.random(in: 0..<8, using: &random) == 0 {
                    _ = try await served.operate("POST", "/1.0/revoke", ["text": .string(token)])
                }
                let isAccepted = try await served.send("GET", "/1.0", token: token).metadata["auth"] == "trusted"
                let explanation = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])
                let hints = (explanation["steps"]?.arrayValue ?? []).compactMap { $0["hint"]?.stringValue }
                let isValid = explanation["valid"] == true
                let saysWhy = !isValid || hints.contains { $0.contains("own API rejects this token, because") }
                #expect(saysWhy == !isAccepted, "\(explanation.encodedString)")
                outcomes.insert([isValid, isAccepted])
            }
            #expect(outcomes == [[true, true], [true, false], [false, false]])
        }
    }
}
