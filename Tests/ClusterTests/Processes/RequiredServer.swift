/// A server without which a test cannot pass. `eventually` stops waiting as soon as the current one has exited.
struct RequiredServer: Sendable {
    @TaskLocal static var current: RequiredServer?

    let name: String
    let server: Server
    let log: String

    /// Nil while the server is running.
    var exit: TestFailure? { server.isRunning ? nil : TestFailure("\(name) exited:\n\(Files.tail(log))") }

    func check() throws {
        if let exit { throw exit }
    }
}
