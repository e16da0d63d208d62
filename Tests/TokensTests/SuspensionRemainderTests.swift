import JOSE
import Testing
import Tokens
import TrustStore

@Suite("What a suspension cannot cover after an upgrade")
struct SuspensionRemainderTests {
    private func upgraded(granting scope: String = "admin") throws -> TrustHistory {
        var history = TrustHistory(now: World.now, signing: try TestKeys.make(.es256), featureLevel: 8)
        history.apply(NewIssuer(name: "corp", issuer: "https://corp.example", audiences: ["a"]))
        history.apply(AddIssuerRule(IssuerRule(match: [ClaimMatch("groups", ["ops"])], scopes: [scope]), to: "corp"))
        history.apply(RaiseFeatureLevel(TrustState.featureLevel))
        history.now += 100
        for subject in ["corp:pat", "shop"] { history.apply(history.view.suspending(subject, reason: nil)) }
        return history
    }

    private func listed(_ subject: String, in history: TrustHistory) -> [String] {
        SuspensionRemainder(of: subject, roles: nil, in: history.view, at: history.now).stillWorks.map(\.kind)
    }

    @Test("a person's earlier tokens are listed only if a rule granted admin then", arguments: ["admin", "read"])
    func earlierTokens(scope: String) throws {
        let history = try upgraded(granting: scope)
        #expect(listed("corp:pat", in: history) == (scope == "admin" ? ["descendant_tokens"] : []))
        #expect(listed("shop", in: history) == [])
    }

    @Test("they are not listed for a person who signs in without admin", arguments: ["admin", "read"])
    func signedIn(scope: String) throws {
        var history = try upgraded()
        history.apply(
            NoteSignIn(
                PersonRecord(subject: "corp:sam", name: "Sam", email: nil, scopes: [scope], signedInAt: history.now)))
        history.apply(history.view.suspending("corp:sam", reason: nil))
        #expect(listed("corp:sam", in: history) == (scope == "admin" ? ["descendant_tokens"] : []))
    }

    @Test(
        "they are listed if an earlier token with the person's address could issue them", arguments: ["admin", "read"])
    func address(scope: String) throws {
        let address = "sam@example.com"
        let key = try TestKeys.make(.es256)
        var history = TrustHistory(now: World.now, signing: key, featureLevel: 8)
        history.apply(NewIssuer(name: "corp", issuer: "https://corp.example", audiences: ["a"]))
        history.apply(
            RecordToken(
                id: "earlier", name: "laptop", subject: address, scopes: [scope], keyID: key.keyID,
                issuedAt: history.now,
                expiresAt: history.now + 3_600))
        history.apply(RaiseFeatureLevel(TrustState.featureLevel))
        history.apply(
            NoteSignIn(
                PersonRecord(subject: "corp:sam", name: nil, email: address, scopes: [], signedInAt: history.now)))
        for subject in ["corp:sam", address] { history.apply(history.view.suspending(subject, reason: nil)) }
        let remainder = SuspensionRemainder(
            of: "corp:sam", addresses: [address], roles: nil, in: history.view, at: history.now)
        let commands = remainder.stillWorks.compactMap { $0.remedy?.command }
        let expected = scope == "admin" ? ["credence revoke --kind owner --with-descendants \(address)"] : []
        #expect(commands == expected)
    }

    @Test("they are listed for every person if a role could issue tokens", arguments: [RolePermission.tokens, .revoke])
    func role(permission: RolePermission) throws {
        var history = TrustHistory(now: World.now, signing: try TestKeys.make(.es256), featureLevel: 8)
        history.apply(NewIssuer(name: "corp", issuer: "https://corp.example", audiences: ["a"]))
        let limits = RoleLimits(allow: [permission], subjects: ["a/*"], scopes: ["s"], audiences: ["x"])
        history.apply(PutRole(name: "shop", newID: "r1", limits: limits))
        history.apply(RaiseFeatureLevel(TrustState.featureLevel))
        history.apply(
            NoteSignIn(PersonRecord(subject: "corp:sam", name: "Sam", email: nil, scopes: [], signedInAt: history.now)))
        for subject in ["corp:sam", "customer@example.com"] {
            history.apply(history.view.suspending(subject, reason: nil))
        }
        #expect(listed("corp:sam", in: history) == (permission == .tokens ? ["descendant_tokens"] : []))
        #expect(listed("customer@example.com", in: history) == [])
    }

    @Test("they are listed until the longest lifetime has passed")
    func expiry() throws {
        var history = try upgraded()
        history.now = World.now + history.state.settings.tokenSecondsMax - 1
        #expect(listed("corp:pat", in: history) == ["descendant_tokens"])
        history.now += 1
        #expect(listed("corp:pat", in: history) == [])
    }

    @Test("they are not listed after a revocation that covers them", arguments: [false, true])
    func revoked(isEverything: Bool) throws {
        var history = try upgraded()
        let source = RevokeDescendants.Source(name: "corp:pat", principal: Principal.digest(of: "corp:pat"), since: 0)
        if isEverything {
            history.apply(Revoke(.everything(before: World.now), reason: nil))
        } else {
            history.apply(RevokeDescendants([source], reason: nil))
        }
        #expect(listed("corp:pat", in: history) == [])
    }
}
