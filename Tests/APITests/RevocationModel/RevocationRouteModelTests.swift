import JOSE
import Testing

@testable import API

/// The credentials of the revocation model, revoked in the other ways.
@Suite("The revocation model on every route")
struct RevocationRouteModelTests {
    private func withCredentials(seed: UInt64, _ body: @Sendable (ModelCaller, [ModelCredential]) async throws -> Void)
        async throws
    {
        try await ServedMember.with(strangers: .init(perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)) {
            served in
            let caller = try ModelCaller(served, seed: seed)
            try await body(caller, RevocationModelTests.setUp(caller))
        }
    }

    @Test("a leak ends exactly the secrets in it, whatever names surround them", arguments: 0..<UInt64(8))
    func leak(seed: UInt64) async throws {
        try await withCredentials(seed: seed) { caller, credentials async throws in
            var lines = caller.pool + credentials.map(\.id)
            var leaked = Set<String>()
            for credential in credentials where leaked.isEmpty || caller.pick([true, false]) {
                switch credential.secret {
                case .token(let text), .client(let text), .enrollment(let text):
                    lines.append(
                        caller.pick(["KEY=@", "curl -H 'Authorization: Bearer @'", #"{"a":"@"}"#, "/x?k=@&y"])
                            .replacing("@", with: text))
                    leaked.insert(credential.id)
                case .certificate, .join, .lasting: break
                }
            }
            let text = lines.shuffled(using: &caller.random).joined(separator: caller.pick([" ", "\r\n"]))
            #expect(try await caller.send("POST", "/1.0/revoke", ["text": .string(text)])?["outcome"] == "revoked")
            for credential in credentials {
                #expect(
                    try await credential.works(at: caller.served) != leaked.contains(credential.id), "\(credential.id)")
            }
        }
    }

    @Test("no route reports a plain success while the identified credential works", arguments: 0..<UInt64(24))
    func routes(seed: UInt64) async throws {
        try await withCredentials(seed: seed) { caller, credentials async throws in
            let isRole = seed.isMultiple(of: 3)
            if isRole {
                caller.credential = try await caller.describe(token: caller.served.mint("team", ["role:shop"]))[0]
            }
            for credential in credentials.shuffled(using: &caller.random)
            where try await credential.works(at: caller.served) {
                let id = JSON.string(credential.id)
                let owner = JSON.string(credential.owner)
                var requests: [(String, JSON)] = [
                    ("access/revoke", ["of": owner]), ("revoke", ["text": owner, "kind": "owner", "unseen": true]),
                    ("revocations", ["subject": owner]),
                ]
                switch credential.secret {
                case .token(let token):
                    let text =
                        credential.isStored ? JSON.string(caller.pick(Array(credential.identifiers.prefix(3)))) : id
                    requests += [["token": .string(token)], ["token_id": text], ["token_ids": [text]]].map {
                        ("revocations", $0)
                    }
                case .certificate: requests += [("revocations", ["certificate": id]), ("revocations", ["key_id": id])]
                case .client, .enrollment: break
                case .join, .lasting: continue
                }
                let (route, body) = caller.pick(requests)
                let result = try await caller.send("POST", "/1.0/" + route, body)
                var remaining = credential
                remaining.sources = ["outside_role"]
                let isReported =
                    result == nil || result?["confirmed"] == 0 || remaining.isListed(in: result?["still_works"])
                #expect(
                    try await credential.works(at: caller.served) == isReported || result?["confirmed"] == 0
                        || isRole && isReported, "\(route) \(body.encodedString): \(result?.encodedString ?? "")")
            }
            for credential in credentials where isRole && !credential.owner.hasPrefix("shop/") {
                #expect(try await credential.works(at: caller.served))
            }
        }
    }
}
