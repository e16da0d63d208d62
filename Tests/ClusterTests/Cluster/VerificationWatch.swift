import Synchronization

/// Verifies one good token on some members, again and again, as a proxy would, and remembers every answer but yes.
///
/// Each member has answered once when the watch is made, and answers once more after it is told to stop: so it spans
/// what happens in between, however few questions a busy machine gets through.
struct VerificationWatch {
    private final class Ending: Sendable { let isDue = Atomic(false) }

    /// Ends the watch of a test that failed before it could stop it.
    private static let refusalsMax = 3

    private let ending: Ending
    private let task: Task<[String], any Error>

    init(of token: String, on members: [Member]) async throws {
        let first = try await Self.refusals(of: token, on: members)
        let ending = Ending()
        self.ending = ending
        task = Task {
            var refusals = first
            var isLast = false
            while !isLast, refusals.count < Self.refusalsMax {
                try await betweenQuestions()
                isLast = ending.isDue.load(ordering: .relaxed)
                refusals += try await Self.refusals(of: token, on: members)
            }
            return refusals
        }
    }

    /// - Returns: the first refusals.
    func stop() async throws -> [String] {
        ending.isDue.store(true, ordering: .relaxed)
        return try await task.value
    }

    private static func refusals(of token: String, on members: [Member]) async throws -> [String] {
        var refusals: [String] = []
        for member in members {
            let answer = try await member.call("GET", "/auth/verify", token: token)
            if answer.status != 200 { refusals.append("\(member.name): \(answer.summary)") }
        }
        return refusals
    }
}
