package import EventLoop
import Synchronization

/// Queues a member's standard error output and writes it on a dedicated thread. Logging therefore never blocks on the
/// reader, such as a stopped terminal, a full pipe or a hung log collector.
package final class ErrorLines: Sendable {
    /// The queue limit. Further lines are dropped, and a notice with their count is written instead.
    package static let waitingBytesMax = 4 << 20
    /// Pipe writes up to this size are atomic (PIPE_BUF in pipe(7)), so a process that exits leaves no partial line.
    private static let pieceBytesMax = 4_096
    /// After a write, lines are collected for this long. Waking the thread for each line would cost more than writing
    /// it.
    private static let gatheringTime: Duration = .milliseconds(10)
    /// How long the process waits for the reader when it exits.
    package static let endPatience: Duration = .seconds(2)

    private struct Waiting {
        var lines: [String] = []
        var byteCount = 0
        /// The number of lines dropped since `lines` was last taken. All of them came after the queued lines.
        var droppedCount = 0
        var isWriting = false
        /// The caller of `finish`, which waits until all lines are written.
        var finisher: CheckedContinuation<Void, Never>?
    }

    private let waiting = Mutex(Waiting())
    private let loop: EventLoop
    private let bytesMax: Int
    private let write: @Sendable (String) -> Void
    private let notice: @Sendable (_ droppedCount: Int) -> String

    /// - Parameters:
    ///   - write: May block for any length of time.
    ///   - notice: Returns the line that reports the number of dropped lines.
    package init(
        bytesMax: Int = ErrorLines.waitingBytesMax, write: @escaping @Sendable (String) -> Void,
        notice: @escaping @Sendable (Int) -> String
    ) throws(EventLoopError) {
        loop = try EventLoop(name: "log")
        self.bytesMax = bytesMax
        self.write = write
        self.notice = notice
    }

    /// Never waits for the reader.
    package func add(_ line: String) {
        let size = line.utf8.count + 1
        let startsWriter = waiting.withLock { waiting in
            // After one line is dropped, all later ones are dropped too, so that the notice appears exactly at the gap.
            if waiting.droppedCount == 0, waiting.byteCount + size <= bytesMax {
                waiting.lines.append(line)
                waiting.byteCount += size
            } else {
                waiting.droppedCount += 1
            }
            defer { waiting.isWriting = true }
            return !waiting.isWriting
        }
        if startsWriter { loop.execute { [self] in writeWaiting(LoopTimer(on: loop)) } }
    }

    private func writeWaiting(_ timer: LoopTimer) {
        guard let lines = take() else { return }
        var piece = ""
        for line in lines {
            if !piece.isEmpty, piece.utf8.count + line.utf8.count + 1 > Self.pieceBytesMax {
                write(piece)
                piece = ""
            }
            piece += line
            piece += "\n"
        }
        write(piece)
        timer.schedule(after: Self.gatheringTime) { [self] in writeWaiting(timer) }
    }

    /// Removes and returns all queued lines. Returns nil if there are none, and the next `add` then restarts the
    /// writer.
    private func take() -> [String]? {
        let taken = waiting.withLock { waiting in
            let taken = waiting
            let isDone = taken.lines.isEmpty && taken.droppedCount == 0
            waiting = Waiting(isWriting: !isDone, finisher: isDone ? nil : taken.finisher)
            return taken
        }
        if taken.droppedCount > 0 { return taken.lines + [notice(taken.droppedCount)] }
        if !taken.lines.isEmpty { return taken.lines }
        taken.finisher?.resume()
        return nil
    }

    /// Returns when all lines are written or `patience` has elapsed. Call it once, at exit.
    package func finish(within patience: Duration = ErrorLines.endPatience) async {
        await withCheckedContinuation { continuation in
            let isDone = waiting.withLock { waiting in
                if waiting.isWriting { waiting.finisher = continuation }
                return !waiting.isWriting
            }
            if isDone { return continuation.resume() }
            Task {
                try? await Task.sleep(for: patience)
                let late = waiting.withLock { waiting in
                    defer { waiting.finisher = nil }
                    return waiting.finisher
                }
                late?.resume()
            }
        }
    }
}
