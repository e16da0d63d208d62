import Cluster
import JOSE
import Notation
import Testing

@testable import API

@Suite("Random grants and exchanges between limited clients", .timeLimit(.minutes(30)))
struct AudienceSearchTests {
    /// A valid token, and the limits that the test expects it to have inherited.
    private struct Held {
        let token: String
        let audiences: [String]
        let expiresAt: Int64
        var isOfRole = false
    }

    private static let names = ["a", "b", "c", "d"]
    private static let roleAudiences = ["a", "b"]
    private static let roleSeconds: Int64 = 900

    @Test("no sequence leaves the audiences of a client, or the audiences and lifetime of a role", arguments: 1...4)
    func search(seed: UInt64) async throws {
        try await ServedMember.with { served async throws in
            var random = SplitMix64(seed: seed)
            func some(_ count: ClosedRange<Int>) -> [String] {
                Array(Self.names.shuffled(using: &random).prefix(.random(in: count, using: &random)))
            }
            let kit = AudienceKit(served: served)
            let roles = RoleKit(served: served)
            let limits: JSONObject = [
                "audiences": .strings(Self.roleAudiences), "expires_in_max": .integer(Self.roleSeconds),
            ]
            let sensor = try await kit.roleCertificate(limits).client
            let holder = try await roles.holder(of: RoleKit.shop, limits)
            var clients = [(client: sensor, audiences: Self.roleAudiences, receives: [String]())]
            for number in 0..<4 {
                let audiences = some(1...3)
                let receives = some(0...2)
                let fields: JSONObject = [
                    "audiences": .strings(audiences), "exchange_from": .strings(receives), "scopes": ["shop:read"],
                ]
                clients.append((try await kit.client("c\(number)", fields), audiences, receives))
            }
            var held: [Held] = []
            var refusals = 0
            var roleExchanges = 0
            for step in 0..<300 {
                let (client, listed, receives) = try #require(clients.randomElement(using: &random))
                let parent = step % 3 == 0 ? nil : held.randomElement(using: &random)
                let requested = some(0...2)
                let isMint = step % 15 == 0
                let token =
                    isMint
                    ? try await roles.token(by: holder, ["audience": "a", "expires_in": .integer(Self.roleSeconds)])
                    : try await kit.request(client, for: requested, exchanging: parent?.token, more: "&expires_in=3000")
                        .json["access_token"]?.stringValue
                guard let token else {
                    #expect(parent != nil || !requested.allSatisfy(listed.contains), "step \(step)")
                    refusals += 1
                    continue
                }
                let claims = try await kit.claims(token)
                var new = Held(
                    token: token,
                    audiences: (claims["aud"]?.arrayValue ?? [claims["aud"] ?? .null]).compactMap(\.stringValue),
                    expiresAt: try #require(claims["exp"]?.integerValue))
                new.isOfRole = parent?.isOfRole ?? (isMint || client.id == sensor.id)
                let context = Comment(rawValue: "step \(step): \(claims.encodedString)")
                if !isMint, parent == nil || client.id != sensor.id {
                    #expect(new.audiences.allSatisfy(listed.contains), context)
                }
                if let parent {
                    let isReceiver = parent.audiences.contains(where: receives.contains)
                    #expect(isReceiver || new.audiences.allSatisfy(parent.audiences.contains), context)
                    #expect(new.expiresAt <= parent.expiresAt, context)
                    roleExchanges += parent.isOfRole ? 1 : 0
                }
                if new.isOfRole {
                    #expect(new.audiences.allSatisfy(Self.roleAudiences.contains), context)
                    #expect(new.expiresAt - (claims["iat"]?.integerValue ?? 0) <= Self.roleSeconds, context)
                }
                held.append(new)
            }
            #expect(
                refusals > 20 && held.count > 50 && roleExchanges > 0, "\(refusals), \(held.count), \(roleExchanges)")
        }
    }
}
