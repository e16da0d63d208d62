import Synchronization

/// Repeatedly verifies one valid token on the given members, as a proxy would, and records every rejection.
///
/// Each member is queried once during `init` and once more after `stop` is called. The watch therefore spans everything
/// in between, even if a busy machine completes few requests.
struct VerificationWatch {
    private final class Ending: Sendable { let isDue = Atomic(false) }

    /// Limits the watch if a test fails before it calls `stop`.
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

    /// - Returns: The first rejections that were recorded.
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
