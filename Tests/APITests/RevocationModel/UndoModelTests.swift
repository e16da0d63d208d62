import EventLoop
import JOSE
import Testing

@testable import API

/// Revokes, undoes, suspends and resumes at random, and presents every credential after each step.
@Suite("The revocation model with undoing and suspending")
struct UndoModelTests {
    private static let seedsCount = ModelCaller.seedsCount(default: 10)

    @Test("every report agrees with the verdicts, and an undo restores exactly what no other step covers")
    func model() async throws {
        var seen: Set<String> = []
        for seed in 0..<Self.seedsCount {
            try await ServedMember.with(strangers: .init(perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)) {
                served in
                let model = try await UndoModel(ModelCaller(served, seed: seed), seed: seed)
                try await model.run()
                seen.formUnion(model.seen)
            }
        }
        #expect(seen == ["administrator", "overlap", "permanent", "remainder", "restored key"])
    }
}

private final class UndoModel {
    /// A request to `/1.0/revoke`, or nil for the revocation of everything.
    private struct Revocation {
        let request: JSONObject?
        /// The positions of the credentials that it stops when nothing else is revoked.
        var covered: Set<Int> = []
        var undoIDs: [String] = []
    }

    /// The situations that this seed has reached.
    private(set) var seen: Set<String> = []
    private let caller: ModelCaller
    private let seed: UInt64
    private var credentials: [ModelCredential]
    /// The issuer's user as whom a token acts, by the ID of the token.
    private var people: [String: Set<String>] = [:]
    private var served: ServedMember { caller.served }

    init(_ caller: ModelCaller, seed: UInt64) async throws {
        self.caller = caller
        self.seed = seed
        credentials = try await RevocationModelTests.setUp(caller)
        let routes = [
            "POST /1.0/tokens", "POST /1.0/certificates/issue", "POST /1.0/clients", "POST /1.0/tokens/import",
        ]
        for _ in 0..<40 {
            caller.credential = caller.pick(credentials)
            var route = caller.pick(routes + ["POST /oauth2/token", "POST /rpc/v1"])
            if case .client = caller.credential?.secret { route = "POST /oauth2/token" }
            for credential in try await ModelOperations.all[route]?(caller) ?? [] {
                if ["POST /1.0/tokens", "POST /oauth2/token", "POST /rpc/v1"].contains(route) {
                    notePerson(of: credential)
                }
                credentials.append(credential)
            }
        }
    }

    /// A JWT without a name acts as the user who created it.
    private func notePerson(of token: ModelCredential) {
        guard case .token(let text) = token.secret, text.hasPrefix("eyJ") else { return }
        let isUnnamed = token.identifiers.count == 3
        guard isUnnamed, let creator = caller.credential, case .token = creator.secret else { return }
        people[token.id] = people[creator.id, default: []].union(
            creator.owner.hasPrefix("corp:") ? [creator.owner] : [])
    }

    func run() async throws {
        var repeatable: [Revocation] = []
        for _ in 0..<6 {
            let revocation = try await revokeAndUndo(randomRequest())
            let kind = revocation.request?["kind"]
            if kind == nil || kind == "owner" || kind == "certificate" { repeatable.append(revocation) }
        }
        guard !repeatable.isEmpty else { return }
        try await interleave(repeatable)
    }

    private func randomRequest() -> JSONObject? {
        guard caller.pick(Array(0..<7)) > 0 else { return nil }
        let credential = caller.pick(credentials)
        var request: JSONObject = ["text": .string(credential.owner), "kind": "owner", "unseen": true]
        request["with_descendants"] = caller.pick([true, true, false])
        guard caller.pick([true, false]) else { return request }
        switch credential.secret {
        case .certificate:
            request["kind"] = "certificate"
            request["text"] = .string(credential.id)
        case .token(let token) where !credential.owner.hasPrefix("imported:"):
            request["kind"] = "token"
            request["text"] = .string(token)
        default: break
        }
        return request
    }

    // MARK: One revocation alone

    private func revokeAndUndo(_ request: JSONObject?) async throws -> Revocation {
        var revocation = Revocation(request: request)
        let before = try await accepted()
        let plan = try await plan(revocation)
        let context = Comment(
            rawValue: "seed \(seed): \(JSON.object(request ?? [:]).encodedString): \(plan.encodedString)")
        // An earlier step may have removed what the secret belongs to.
        guard plan["outcome"] != "no_match" else { return revocation }
        try await apply(&revocation)
        let stopped = before.subtracting(try await accepted())
        #expect(plan["ends"]?["api_keys"]?.integerValue == keyCount(stopped), context)
        for position in before where request != nil && credentials[position].isStored {
            #expect(entry(for: position, in: plan["stops"]) == nil || stopped.contains(position), context)
            #expect(entry(for: position, in: plan["still_works"]) == nil || !stopped.contains(position), context)
        }

        let warnings = try await undo(revocation)
        let lost = before.subtracting(try await accepted())
        revocation.covered = stopped.subtracting(lost)
        for position in stopped {
            guard let entry = entry(for: position, in: plan["stops"]) else { continue }
            #expect(lost.contains(position) == (entry["permanent"] == true), "\(entry.encodedString) in \(context)")
        }
        guard !lost.isEmpty, plan["ends"]?["permanent"] != true else { return revocation }
        seen.insert("permanent")
        let part = try #require(plan["ends"]?["permanent_part"]?.stringValue, context)
        #expect(warnings.contains { $0.contains("permanently ended \(part)") }, "\(warnings) in \(context)")
        return revocation
    }

    // MARK: Several at the same time

    private func interleave(_ choices: [Revocation]) async throws {
        let alive = try await accepted()
        var active: [Revocation] = []
        var suspended: Set<String> = []
        for step in 0..<14 {
            switch caller.pick(["revoke", "revoke", "undo", "undo", "suspend"]) {
            case "undo" where !active.isEmpty:
                let undone = active.remove(at: caller.pick(Array(active.indices)))
                _ = try await undo(undone)
                if active.contains(where: { !$0.covered.isDisjoint(with: undone.covered) }) { seen.insert("overlap") }
            case "suspend":
                try await toggleSuspension(of: caller.pick(credentials).owner, among: &suspended)
            default:
                var revocation = caller.pick(choices)
                try await apply(&revocation, reason: "step \(step)")
                active.append(revocation)
            }
            let expected = alive.subtracting(active.flatMap(\.covered)).filter { position in
                guard case .token = credentials[position].secret else { return true }
                let credential = credentials[position]
                return suspended.isDisjoint(with: people[credential.id, default: []].union([credential.owner]))
            }
            let wrong = expected.symmetricDifference(try await accepted()).map { credentials[$0] }
            #expect(
                wrong.isEmpty,
                "seed \(seed), step \(step): \(wrong.map { [$0.id, $0.owner] }), \(active.map(\.undoIDs))")
        }
    }

    private func toggleSuspension(of subject: String, among suspended: inout Set<String>) async throws {
        guard suspended.insert(subject).inserted else {
            suspended.remove(subject)
            _ = try await served.operate("POST", "/1.0/subjects/resume", ["subject": .string(subject)])
            return
        }
        let result = try await served.operate("POST", "/1.0/subjects/suspend", ["subject": .string(subject)])
        let working = try await accepted()
        for position in credentials.indices where credentials[position].owner == subject {
            if case .join = credentials[position].secret { continue }
            if working.contains(position) { seen.insert("remainder") }
            #expect(
                working.contains(position) == (entry(for: position, in: result["still_works"]) != nil),
                "seed \(seed): \(credentials[position].id): \(result.encodedString)")
        }
    }

    // MARK: Requests

    private func plan(_ revocation: Revocation) async throws -> JSON {
        guard let request = revocation.request else {
            return try await served.operate("POST", "/1.0/rehearsals", ["steps": [], "revoke_everything": true])
        }
        return try await served.operate("POST", "/1.0/revoke", MockTokenIssuer.merged(request, ["dry_run": true]))
    }

    private func apply(_ revocation: inout Revocation, reason: String = "alone") async throws {
        guard let request = revocation.request else {
            let body: JSON = ["before": .integer(WallClock.nowSeconds() + 1), "reason": .string(reason)]
            let result = try await served.operate("POST", "/1.0/revocations", body)
            revocation.undoIDs = [try #require(result["id"]?.stringValue)]
            return
        }
        let result = try await served.operate("POST", "/1.0/revoke", .object(request))
        #expect(result["outcome"] == "revoked", "seed \(seed)")
        revocation.undoIDs = result["undo_ids"]?.arrayValue?.compactMap(\.stringValue) ?? []
    }

    /// Undoes the IDs in a random order, checks each preview, and returns the warnings.
    private func undo(_ revocation: Revocation) async throws -> [String] {
        var warnings: [String] = []
        for id in revocation.undoIDs.shuffled(using: &caller.random) {
            let gain = try await served.operate("POST", "/1.0/rehearsals", ["steps": [], "undo": .string(id)])[
                "restores"]
            let before = try await notEnded()
            let result = try await served.operate("DELETE", "/1.0/revocations/\(id)")
            warnings += result["warnings"]?.arrayValue?.compactMap(\.stringValue) ?? []
            let restored = try await notEnded().subtracting(before)
            let context = Comment(rawValue: "seed \(seed), undo \(id): \(gain?.encodedString ?? "")")
            #expect(gain?["api_keys"]?.integerValue == keyCount(restored), context)
            #expect(gain?["certificates"]?.integerValue == Int64(restored.count(where: isCertificate)), context)
            if keyCount(restored) > 0 { seen.insert("restored key") }
            for position in restored where credentials[position].isStored {
                let isAdministrator = try await isAdministrator(position)
                if isAdministrator { seen.insert("administrator") }
                #expect(isAdministrator == (entry(for: position, in: gain?["administrators"]) != nil), context)
            }
        }
        return warnings
    }

    // MARK: Verdicts

    /// Includes suspended credentials.
    private func notEnded() async throws -> Set<Int> {
        var positions: Set<Int> = []
        for position in credentials.indices where try await credentials[position].works(at: served) {
            positions.insert(position)
        }
        return positions
    }

    private func accepted() async throws -> Set<Int> {
        var positions = try await notEnded()
        for position in positions {
            guard case .token(let token) = credentials[position].secret else { continue }
            if try await MockTokenIssuer.verdict(token, served)["valid"] != true { positions.remove(position) }
        }
        return positions
    }

    private func entry(for position: Int, in entries: JSON?) -> JSON? {
        entries?.arrayValue?.first { entry in
            let isClass = entry["kind"]?.stringValue?.hasSuffix("_tokens") ?? false
            return entry["id"]?.stringValue == credentials[position].id && !isClass
        }
    }

    private func isCertificate(_ position: Int) -> Bool {
        if case .certificate = credentials[position].secret { true } else { false }
    }

    private func keyCount(_ positions: Set<Int>) -> Int64 {
        let count = positions.count { position in
            guard case .token(let text) = credentials[position].secret else { return false }
            return !text.hasPrefix("eyJ")
        }
        return Int64(count)
    }

    private func isAdministrator(_ position: Int) async throws -> Bool {
        guard !isCertificate(position) else { return !credentials[position].owner.hasPrefix("shop/") }
        let record = try await served.operate("GET", "/1.0/tokens/\(credentials[position].id)")
        return record["scopes"]?.arrayValue?.contains("admin") ?? false
    }
}
