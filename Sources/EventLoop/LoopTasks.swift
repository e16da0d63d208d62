/// Keeps tasks on a loop whose code belongs to no actor: `Task(executorPreference: tasks)`.
///
/// The loop itself runs every job as one of its actors'. Code that belongs to none leaves that at each return from an `async`
/// call, by way of the inbox: nine times in the course of one revocation.
package final class LoopTasks: TaskExecutor {
    private let loop: EventLoop

    package init(on loop: EventLoop) { self.loop = loop }

    package func enqueue(_ job: consuming ExecutorJob) {
        // A job for a loop that has ended is lost, as `shutdown()` says.
        _ = loop.add(.task(UnownedJob(job), self))
    }

    func run(_ job: UnownedJob) { unsafe job.runSynchronously(on: asUnownedTaskExecutor()) }
}
