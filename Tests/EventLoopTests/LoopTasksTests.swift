import Synchronization
import Testing

@testable import EventLoop

@Suite("Nonisolated tasks on a loop", .timeLimit(.minutes(30)))
struct LoopTasksTests {
    private final class Flag: Sendable {
        let isSet = Atomic(false)
    }

    @inline(never) @concurrent private static func answer(on loop: EventLoop) async -> Bool { loop.isCurrent }

    @Test("a task stays on the loop after a suspension, and no other job runs between a call and its return")
    func stay() async throws {
        try await onLoop { loop in
            let task = Task(executorPreference: LoopTasks(on: loop)) {
                await withCheckedContinuation { waiting in loop.execute { waiting.resume() } }
                let between = Flag()
                loop.execute { between.isSet.store(true, ordering: .relaxed) }
                let isOnLoop = await Self.answer(on: loop)
                return (isOnLoop: isOnLoop && loop.isCurrent, wasInterrupted: between.isSet.load(ordering: .relaxed))
            }
            let found = await task.value
            #expect(found.isOnLoop && !found.wasInterrupted)
        }
    }
}
