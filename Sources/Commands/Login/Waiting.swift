import EventLoop

/// Waits for a user, and shows the remaining time on a terminal.
package struct Waiting {
    private let what: String
    private let deadline: MonotonicInstant
    private let isShown = Terminal.isErrorTerminal

    package init(_ what: String, atMost patience: Duration) {
        self.what = what
        deadline = .now() + patience
    }

    private func show() {
        let seconds = max(0, (deadline - .now()).components.seconds)
        if isShown { Terminal.errorInPlace("\(what): \(seconds / 60) min \(seconds % 60) s left") }
    }

    package func end() {
        if isShown { Terminal.errorInPlace("") }
    }

    func pause(_ duration: Duration) async {
        let end = min(.now() + duration, deadline)
        while !Task.isCancelled, end > .now() {
            show()
            try? await Task.sleep(for: min(.seconds(1), end - .now()))
        }
    }

    /// Returns the first element, or nil if the deadline passes first.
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
