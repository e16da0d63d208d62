/// A condition that the rest of a test cannot do without was not met.
struct TestFailure: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) {
        self.description = description
    }
}

/// Asks until the answer is not nil. It never just waits: it ends as soon as the awaited thing is there,
/// and fails by name when it never comes.
///
/// What has taken long is asked for less often, since a question may cost a process; not so when the questions bring it about (`steadily`).
func eventually<Found>(
    _ what: String, within limit: Duration = .seconds(180), steadily: Bool = false, _ probe: () async throws -> Found?
) async throws -> Found {
    let began = ContinuousClock.now
    while ContinuousClock.now < began + limit {
        if let found = try await probe() { return found }
        try RequiredServer.current?.check()
        try await betweenQuestions(longerBy: steadily ? .zero : min((.now - began) / 5, .milliseconds(400)))
    }
    throw TestFailure("\(what): not within \(limit)")
}

/// For whoever asks again and again, so as not to starve the one who is asked.
func betweenQuestions(longerBy more: Duration = .zero) async throws {
    try await Task.sleep(for: .milliseconds(30) + more)
}
