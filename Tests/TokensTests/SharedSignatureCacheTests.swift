import JOSE
import Notation
import Testing
import TrustStore

@testable import Tokens

@Suite("Shared signature cache")
struct SharedSignatureCacheTests {
    private let shared = SharedSignatureCache(bytesMax: 1 << 20, salt: Array(0..<32))

    /// Verifies as a thread that has not seen the token.
    private func reason(
        _ token: [UInt8], _ world: World, at now: Int64 = World.now, _ expectation: Expectation = Expectation()
    ) throws -> RejectionReason? {
        verdict(token, try world.view(), now: now, expectation, cache: SignatureCache(shared: shared)).reason
    }

    @Test("a signature is checked once for all threads", arguments: [JWSAlgorithm.es256, .edDSA, .rs256])
    func checkedOnce(algorithm: JWSAlgorithm) throws {
        let world = try World(algorithm)
        let token: [UInt8] = try world.token()
        #expect(shared.statistics.byteCount == 0)
        #expect(try reason(token, world) == nil)
        let thread = SignatureCache(shared: shared)
        for _ in 0..<3 { #expect(verdict(token, try world.view(), cache: thread).accepted?.subject == "bob") }
        let statistics: SharedSignatureCache.Statistics = shared.statistics
        #expect([statistics.misses, statistics.sharedHits, statistics.threadHits] == [1, 1, 2])
        #expect(statistics.count == 1 && statistics.byteCount <= 64)
    }

    @Test(
        "a thread's full cache takes a token at its second use, or at its first without the shared cache",
        arguments: [true, false])
    func admission(isShared: Bool) throws {
        let world = try World(.es256)
        // Each ECDSA signature differs.
        let tokens = [try world.token(), try world.token()]
        let thread = SignatureCache(
            entriesMax: 1, shared: isShared ? shared : SharedSignatureCache(bytesMax: 0, salt: Array(0..<32)))
        var cached: [Bool] = []
        for token in [tokens[0], tokens[1], tokens[1]] {
            #expect(verdict(token, try world.view(), cache: thread).accepted?.subject == "bob")
            cached.append(thread.verified(token.span) != nil)
        }
        #expect(cached == [true, !isShared, true])
    }

    @Test("expiry, revocation, scope and audience are enforced on a hit")
    func rules() throws {
        var world = try World(.es256)
        let token: [UInt8] = try world.token()
        #expect(try reason(token, world) == nil)
        #expect(try reason(token, world, at: World.now + 600) == .expired)
        #expect(try reason(token, world, Expectation(scope: "admin")) == .insufficientScope)
        #expect(try reason(token, world, Expectation(audience: "other")) == .audienceMismatch)
        world.revoked = ["token-1"]
        #expect(try reason(token, world) == .tokenRevoked)
        #expect(shared.statistics.sharedHits == 4 && shared.statistics.misses == 1)
    }

    @Test("a cached token is rejected when its key is retired, replaced under the same kid, or removed")
    func keyChanges() throws {
        var world = try World(.es256)
        world.keys[0].keyID = "the-kid"
        let token: [UInt8] = try world.token()
        #expect(try reason(token, world) == nil)
        var retired: World = world
        retired.keys[0].state = .retired
        #expect(try reason(token, retired) == .keyRetired)
        // The version stays the same, so only the key material tells the two keys apart.
        world.keys[0].signing = try JWSSigningKey.generate(.es256)
        #expect(try reason(token, world) == .badSignature)
        world.keys = []
        #expect(try reason(token, world) == .unknownKey)
    }

    @Test("a token signed by a certificate's key is rejected when the certificate is removed")
    func certificateRemoved() throws {
        var world = try World(.es256)
        world.clients = [try World.Client(.es256)]
        let token: [UInt8] = try world.clients[0].token()
        for _ in 0..<2 { #expect(try reason(token, world) == nil) }
        #expect(shared.statistics.sharedHits == 1)
        world.clients = []
        #expect(try reason(token, world) == .unknownCertificate)
    }

    @Test("an issuer's token is cached under the one of its keys that signed it")
    func issuerKeys() throws {
        var world = try World(.es256)
        var issuer = try World.Issuer("corp", .es256)
        issuer.keys = try (0..<3).map { _ in .init(signing: try .generate(.es256), keyID: "same", algorithm: .es256) }
        world.issuers = [issuer]
        let token: [UInt8] = try issuer.token(key: 2)
        for _ in 0..<2 { #expect(try reason(token, world) == nil) }
        #expect(shared.statistics.sharedHits == 1)
        world.issuers[0].keys[2].signing = try .generate(.es256)
        #expect(try reason(token, world) == .badSignature)
    }

    @Test("a token that differs in one byte is rejected, and does not enter the cache")
    func alteredTokens() throws {
        let world = try World(.es256)
        let token: [UInt8] = try world.token()
        let view: TokenView = try world.view()
        #expect(try reason(token, world) == nil)
        let thread = SignatureCache(shared: shared)
        for position in token.indices {
            var altered: [UInt8] = token
            altered[position] ^= 1
            for _ in 0..<2 { #expect(verdict(altered, view, cache: thread).reason != nil, "byte \(position)") }
        }
        #expect(shared.statistics.count == 1 && shared.statistics.sharedHits == 0)
    }

    @Test("expired tokens and HMAC tokens are not stored, and a limit of zero stores nothing")
    func notStored() throws {
        let world = try World(.es256, .hs256)
        #expect(try reason(try world.token(), world, at: World.now + 600) == .expired)
        #expect(try reason(try world.token(key: 1), world) == nil)
        #expect(shared.statistics.count == 0)
        let disabled = SharedSignatureCache(bytesMax: 0, salt: Array(0..<32))
        #expect(verdict(try world.token(), try world.view(), cache: SignatureCache(shared: disabled)).reason == nil)
        #expect(disabled.statistics.byteCount == 0)
    }

    private func digests(_ count: Int, seed: UInt64 = 1) -> [SignatureDigest] {
        var generator = SplitMix64(seed: seed)
        return (0..<count).map { _ in SignatureDigest(first: generator.next(), second: generator.next(), third: 7) }
    }

    @Test("a table keeps every digest below its limit, in at most 48 bytes each", arguments: UInt64(1)...3)
    func growth(seed: UInt64) {
        var table = SignatureDigestTable(bytesMax: 1 << 20)
        let digests: [SignatureDigest] = digests(6_000, seed: seed)
        for digest in digests[..<3_000] {
            table.insert(digest, expiresAt: nil, now: World.now)
            #expect(table.byteCount <= 48 * table.count)
        }
        #expect(digests.indices.allSatisfy { table.contains(digests[$0]) == ($0 < 3_000) })
        #expect(table.count == 3_000 && table.evictedCount == 0)
    }

    @Test("expired tokens make room, so short-lived tokens do not grow a table")
    func expiry() {
        var table = SignatureDigestTable(bytesMax: 1 << 20)
        for (second, digest) in digests(5_000).enumerated() {
            table.insert(digest, expiresAt: World.now + Int64(second) + 100, now: World.now + Int64(second))
        }
        #expect(table.byteCount <= 48 * 100 && table.evictedCount == 0)
    }

    @Test("a table never exceeds its limit", arguments: [0, 24, 48, 100, 4_096])
    func limit(bytesMax: Int) {
        var table = SignatureDigestTable(bytesMax: bytesMax)
        for digest in digests(500) {
            table.insert(digest, expiresAt: nil, now: World.now)
            #expect(table.byteCount <= bytesMax && table.contains(digest) == (bytesMax >= 48))
        }
    }

    @Test(
        "the hit rate falls gradually when more tokens than fit are presented in turn",
        arguments: [(1_000, 100), (1_100, 70), (1_280, 50), (2_048, 12)])
    func roundRobin(tokenCount: Int, hitPercentMin: Int) {
        // Room for 1,023 digests.
        var table = SignatureDigestTable(bytesMax: 32_768)
        let digests: [SignatureDigest] = digests(tokenCount)
        var hits: Int = 0
        for round in 0..<10 {
            for digest in digests {
                if round >= 5, table.contains(digest) { hits += 1 }
                table.insert(digest, expiresAt: nil, now: World.now)
            }
        }
        #expect(hits * 100 / (5 * tokenCount) >= hitPercentMin)
    }

    @Test("concurrent threads lose no entry")
    func concurrent() async {
        let digests: [SignatureDigest] = digests(8_000)
        await withTaskGroup(of: Void.self) { group in
            for part in 0..<4 {
                group.addTask { [shared] in
                    for digest in digests[(part * 2_000)...] { shared.insert(digest, expiresAt: nil, now: World.now) }
                }
            }
        }
        #expect(shared.statistics.count == 8_000 && digests.allSatisfy { shared.contains($0) })
    }
}
