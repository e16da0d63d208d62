import Testing

@testable import EventLoop

@Suite("Loops that are woken once for all that another gives them", .timeLimit(.minutes(5)))
struct HeldWakeUpTests {
    /// The second has no timer and no socket: only a wake-up makes it work.
    ///
    /// `body` has a thread of its own. On the shared ones each of its rounds would wait behind all tests that compute.
    private func withLoops(
        _ body: @escaping @Sendable (_ giver: EventLoop, _ taker: EventLoop) async -> Void
    ) async throws {
        let (giver, taker) = (try EventLoop(name: "giver"), try EventLoop(name: "taker"))
        let waiter = try EventLoop(name: "waiter")
        await withTaskGroup { group in
            group.addTask(executorPreference: waiter) { await body(giver, taker) }
        }
        for loop in [giver, taker, waiter] { loop.shutdown() }
    }

    @Test("all is done in its order without anything else happening", arguments: [true, false])
    func arrives(isFromTask: Bool) async throws {
        try await withLoops { giver, taker in
            // Again and again, since a loop that has just started or worked looks for more by itself.
            for _ in 0..<100 {
                let (numbers, done) = AsyncStream.makeStream(of: Int.self)
                let give: @Sendable () -> Void = {
                    let isHeld = HeldWakeUps.current != nil
                    for number in 0..<3 { taker.execute { done.yield(isHeld ? number : -1) } }
                    taker.execute { done.finish() }
                }
                if isFromTask {
                    Task(executorPreference: LoopTasks(on: giver)) { give() }
                } else {
                    giver.execute { giver.wakingOthersAfter(give) }
                }
                let found = await numbers.reduce(into: []) { $0.append($1) }
                #expect(found == [0, 1, 2])
                guard found == [0, 1, 2] else { return }
            }
        }
    }

    @Test("a loop that has waited too long is woken before the giver is done")
    func overdue() async throws {
        try await withLoops { _, taker in
            let held = HeldWakeUps()
            for _ in 0..<100 {
                let (ends, done) = AsyncStream.makeStream(of: Void.self)
                held.holding { taker.execute { done.yield() } }
                #expect(HeldWakeUps.current == nil)
                held.sendIfDue(at: .now() + HeldWakeUps.waitMax * 2)
                let hasWorked = await ends.contains { true }
                #expect(hasWorked)
                guard hasWorked else { return }
            }
        }
    }

    @Test("who gives work to a loop that takes no more is told so")
    func ended() {
        let inbox = LoopInbox()
        #expect(inbox.addQuietly(.closure {}))
        inbox.close()
        #expect(!inbox.addQuietly(.closure {}))
    }
}
