import Logging
import Synchronization

/// Keeps a client that retries a failed request from filling the log. The first failure has a line of its own, and one line
/// for each `period` counts the repetitions. All request loops share one instance.
final class RepeatedFailures: Sendable {
    /// What a failure must have in common with an earlier one to repeat it.
    struct Failure: Hashable, Sendable {
        let level: Logger.Level
        let status: Int
        /// The fields of the log line that describe the client, its credential and the cause.
        let fields: [String: String]
    }

    static let period: Duration = .seconds(60)
    /// Beyond this number of different failures, the others of a period are only counted together.
    static let failuresMax: Int = 4_096

    private struct Counts {
        var repetitions: [Failure: Int] = [:]
        var others: Int = 0
    }

    private let counts: Mutex<Counts> = Mutex(Counts())

    /// Counts a failure, and returns whether it gets a line of its own.
    ///
    /// - Parameter mustBeNamed: true gives the failure a line if there is no room to count it separately.
    func isFirst(_ failure: Failure, mustBeNamed: Bool = false) -> Bool {
        counts.withLock { counts in
            if let position = counts.repetitions.index(forKey: failure) {
                counts.repetitions.values[position] += 1
                return false
            }
            guard counts.repetitions.count < Self.failuresMax else {
                if !mustBeNamed { counts.others += 1 }
                return mustBeNamed
            }
            counts.repetitions[failure] = 0
            return true
        }
    }

    /// Logs the counts since the last call, and forgets the failures that were not repeated.
    func report(to logger: Logger) {
        let ended: Counts = counts.withLock { counts in
            let continuing: [Failure: Int] = counts.repetitions.filter { $0.value > 0 }.mapValues { _ in 0 }
            return exchange(&counts, with: Counts(repetitions: continuing))
        }
        for (failure, count) in ended.repetitions where count > 0 {
            var metadata: Logger.Metadata = failure.fields.mapValues { .string($0) }
            metadata["status"] = "\(failure.status)"
            metadata["count"] = "\(count)"
            logger.log(level: failure.level, "a failed request was repeated", metadata: metadata)
        }
        guard ended.others > 0 else { return }
        logger.warning("too many different requests failed to log each one", metadata: ["count": "\(ended.others)"])
    }

    /// Reports once in each period, and a last time when the task is cancelled.
    func reportPeriodically(to logger: Logger) async {
        repeat {
            try? await Task.sleep(for: Self.period)
            report(to: logger)
        } while !Task.isCancelled
    }
}
