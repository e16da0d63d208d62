/// A task executor that keeps nonisolated code on a loop: `Task(executorPreference: tasks)`.
///
/// The loop itself runs every job as an actor's job. Nonisolated code hops off that executor through the inbox at each
/// return from an `async` call, which would happen nine times during one revocation.
package final class LoopTasks: TaskExecutor {
    private let loop: EventLoop

    package init(on loop: EventLoop) { self.loop = loop }

    package func enqueue(_ job: consuming ExecutorJob) {
        // A job for a loop that has stopped is dropped, as documented for `shutdown()`.
        _ = loop.add(.task(UnownedJob(job), self))
    }

    func run(_ job: UnownedJob) { unsafe job.runSynchronously(on: asUnownedTaskExecutor()) }
}
