import JOSE

/// Simulates users during a rolling restart by sending verifications and changes to the running members. Records the
/// acknowledged changes and any unexpected responses.
actor UpgradeLoad {
    private let members: [Member]
    /// The IDs of the issued tokens that were not revoked, in order of issuance.
    private(set) var named: [String] = []
    private(set) var revoked: [String] = []
    private(set) var questions = 0
    private(set) var complaints: [String] = []
    private var good: [String]
    /// The members that are restarting, and each member's restart count. A request that overlaps a restart is allowed
    /// to fail.
    private var away: Set<String> = []
    private var restarts: [String: Int] = [:]
    private var isOver = false

    /// - Parameter good: Tokens that every member must accept at all times.
    init(members: [Member], good: [String]) {
        self.members = members
        self.good = good
    }

    func leaves(_ member: Member) {
        away.insert(member.name)
        restarts[member.name, default: 0] += 1
    }

    func isBack(_ member: Member) { away.remove(member.name) }

    func end() { isOver = true }

    /// Sends verifications and changes until `end` is called.
    func run() async throws {
        async let asking: Void = ask()
        async let changing: Void = change()
        _ = try await (asking, changing)
    }

    private func ask() async throws {
        while !isOver {
            try await Task.sleep(for: .milliseconds(200))  // Avoids starving the members of CPU.
            for member in members where !away.contains(member.name) {
                let restart = restarts[member.name]
                let token = good[questions % good.count]
                let answer = try await member.callLocally(
                    "POST", "/1.0/tokens/verify?inspect=true", ["token": .string(token)])
                questions += 1
                if answer.metadata["valid"] != true, !away.contains(member.name), restarts[member.name] == restart {
                    complaints.append("\(member.name) refused a good token: \(answer.summary)")
                }
            }
        }
    }

    private func change() async throws {
        var number = 0
        while !isOver {
            number += 1
            try await Task.sleep(for: .milliseconds(100))
            let made = try await insist(
                "POST", "/1.0/tokens", ["subject": "load", "scopes": ["load"], "name": .string("load \(number)")])
            guard let id = made["id"]?.stringValue, let token = made["token"]?.stringValue else { continue }
            if number.isMultiple(of: 2) {
                let answer = try await insist("POST", "/1.0/revocations", ["token_id": .string(id)])
                if answer != .null { revoked.append(id) }
            } else {
                named.append(id)
                if good.count < 50 { good.append(token) }
            }
        }
    }

    private func insist(_ method: String, _ path: String, _ body: JSON) async throws -> JSON {
        var turn = 0
        let answer = try await untilAnswered("\(method) \(path)") { key in
            turn += 1
            let serving = members.filter { !away.contains($0.name) }
            return try await serving[turn % serving.count].callLocally(method, path, body, options: key)
        }
        if [200, 201].contains(answer.status) { return answer.metadata }
        complaints.append("a change was refused: \(answer.summary)")
        return .null
    }
}

/// Retries a change with the same idempotency key until it succeeds or is rejected, as a careful client would.
func untilAnswered(_ what: String, _ change: ([String]) async throws -> Answer) async throws -> Answer {
    let key = ["--header", "Idempotency-Key: \(UInt64.random(in: .min ... .max))"]
    return try await eventually("\(what) is answered") {
        let answer = try await change(key)
        return [0, 503].contains(answer.status) ? nil : answer
    }
}
