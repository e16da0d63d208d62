import HashTreeCollections
import JOSE
import Notation
import TestTraits
import Testing
import Tokens
import TrustStore

/// Random edits, suspensions and revocations of one API key, by an administrator, by the key's role and by another role.
extension NobodyGainsTests {
    @Test("no edit or resumption gives a key more than the model allows", .slow)
    func keyEdits() throws {
        for seed in UInt64(0)..<200 { #expect(try keyViolation(seed: seed, namesRole: true) == nil, "seed \(seed)") }
    }

    @Test("the search finds edits that the log does not check against their role")
    func uncheckedKeyEdits() throws {
        #expect(try (UInt64(0)..<20).contains { try keyViolation(seed: $0, namesRole: false) != nil })
    }

    private func keyViolation(seed: UInt64, namesRole: Bool) throws -> String? {
        var random = SplitMix64(seed: seed)
        func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
        var history = TrustHistory(
            now: World.now, signing: try TestKeys.make(.es256))
        var actors = ["admin": Actor(id: "admin", method: "token", address: nil)]
        for (name, subjects) in [("own", "a/*"), ("peer", "a/*"), ("far", "b/*")] {
            history.apply(
                PutRole(
                    name: name, newID: name,
                    limits: RoleLimits(
                        allow: [.tokens, .revoke], subjects: [subjects], scopes: ["s:*"], audiences: ["x"])))
            actors[name] = actors["admin"]
            if namesRole { actors[name]?.role = history.state.roles[name].map(ActingRole.init) }
        }
        var request = MintRequest(subject: "a/1", scopes: ["s:r"])
        var secret = try APIKeySecret(prefix: nil)
        request.audiences = ["x"]
        history.apply(
            try APIKeyMinter.record(request, secret: secret, metadata: nil, in: history.view, now: history.now),
            by: try #require(actors["own"]))
        let record = try #require(history.state.namedTokens[secret.hash.tokenID])
        var scopes = ["s:r"]
        var disabledBy = Set<String>()
        var suspendedBy = Set<String>()
        var isRevoked = false
        for step in 0..<40 {
            let name = pick(["admin", "own", "own", "peer", "far"])
            let actor = try #require(actors[name])
            let mayEdit = name == "admin" || name == "own"
            var edit = APIKeyEdit(of: record)
            switch pick([0, 0, 1, 2, 2, 3, 4, 4, 5, step > 30 ? 6 : 7]) {
            case 0:
                let wanted = pick([["s:r"], ["s:r", "s:w"], ["other"], ["admin"]])
                edit.scopes = wanted
                if mayEdit, wanted[0] == "s:r" { scopes = wanted }
            case 1:
                edit.isDisabled = true
                if mayEdit { disabledBy.insert(name) }
            case 2:
                edit.isDisabled = false
                if name == "admin" || disabledBy == [name] { disabledBy = [] }
            case 3:
                history.apply(SuspendSubject("a/1", reason: nil), by: actor)
                if name != "far" { suspendedBy.insert(name) }
            case 4:
                history.apply(ResumeSubject("a/1", reason: nil), by: actor)
                suspendedBy = name == "admin" ? [] : suspendedBy.subtracting([name])
            case 5 where name != "admin" || isRevoked:
                let move: (role: String?, subject: String?) = pick([("", nil), ("peer", nil), (nil, "a/2")])
                edit.roleID = move.role
                edit.newSubject = move.subject
            case 6:
                history.apply(
                    pick(
                        [
                            RemoveRole(name: "own"), Revoke(.subject("a/1", before: nil), reason: nil),
                            RevokeToken(tokenID: record.id, expiresAt: nil, reason: nil),
                        ] as [any Change]))
                isRevoked = true
            default:
                let next = try APIKeySecret(prefix: nil)
                if case .done = history.apply(next.rotation(of: record.id, overlapSeconds: 0), by: actor) {
                    secret = next
                }
                try history.restart()
            }
            history.apply(EditAPIKeys([edit]), by: actor)
            let found = verdict(Array(secret.text.utf8), history.view, now: history.now)
            let expected: RejectionReason? =
                !disabledBy.isEmpty ? .keyDisabled : !suspendedBy.isEmpty ? .subjectSuspended : nil
            let agrees =
                isRevoked
                ? found.accepted == nil : found.reason == expected && found.accepted?.scopes.names ?? scopes == scopes
            if !agrees { return "step \(step) by \(name): \(found.reason?.rawValue ?? "accepted")" }
        }
        return nil
    }
}
