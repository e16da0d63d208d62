import JOSE
import Testing
import TrustStore

@testable import Tokens

@Suite("The default signing algorithm")
struct DefaultAlgorithmTests {
    @Test("the default is a key pair even if an HMAC key is newer, or a configured algorithm that has a key")
    func chosen() throws {
        var world = AuthorityWorld(now: 1_000)
        let keys = try [.es256, .rs256, .hs256].map(TestKeys.make)
        for key in keys { world.sign(with: key) }
        func signer(_ world: AuthorityWorld) throws -> String {
            let token = try TokenMinter.draft(
                MintRequest(subject: "s", scopes: ["read"]), in: world.view, now: world.now)
            #expect(token.keyID == TokenMinter.defaultKeyID(in: world.view, at: world.now))
            return token.keyID
        }
        #expect(try signer(world) == keys[0].keyID)
        for (name, key) in [("HS256", keys[2]), ("RS256", keys[1]), ("automatic", keys[0])] {
            guard case .done = world.apply(ChangeSettings(SettingsChange([.tokenAlgorithm: .string(name)]))) else {
                Issue.record("\(name) is refused")
                return
            }
            #expect(try signer(world) == key.keyID)
        }
        guard case .refused(let refusal) = world.apply(ChangeSettings(SettingsChange([.tokenAlgorithm: "PS512"])))
        else {
            Issue.record("no key signs PS512")
            return
        }
        #expect(refusal.message.contains("key rotate --algorithm PS512"))
    }
}
