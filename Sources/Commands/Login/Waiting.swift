import EventLoop

/// Waits for a user, and shows the remaining time on a terminal.
package struct Waiting {
    private let activity: String
    private let deadline: MonotonicInstant
    private let isShown = Terminal.isErrorTerminal

    package init(_ activity: String, atMost timeout: Duration) {
        self.activity = activity
        deadline = .now() + timeout
    }

    private func show() {
        let seconds = max(0, (deadline - .now()).components.seconds)
        if isShown { Terminal.errorInPlace("\(activity): \(seconds / 60) min \(seconds % 60) s left") }
    }

    package func end() {
        if isShown { Terminal.errorInPlace("") }
    }

    /// Sleeps until the duration or the deadline has passed, and updates the display every second.
    func pause(_ duration: Duration) async {
        let end = min(.now() + duration, deadline)
        while !Task.isCancelled, end > .now() {
            show()
            try? await Task.sleep(for: min(.seconds(1), end - .now()))
        }
    }

    /// Returns the first element, or nil if the deadline passes first. `continuation` must belong to `stream`, and is
    /// finished to end the wait.
    package func first<Element: Sendable>(
        of stream: AsyncStream<Element>, ending continuation: AsyncStream<Element>.Continuation
    ) async -> Element? {
        let clock = Task {
            await pause(deadline - .now())
            continuation.finish()
        }
        defer {
            clock.cancel()
            end()
        }
        var elements = stream.makeAsyncIterator()
        return await elements.next()
    }
}
