import TestTraits
import Testing

extension ClusterTests {
    @Suite("The example that verifies offline", .ci, .enabled("no PyJWT: see cluster/test") { await Python.hasPyJWT })
    struct OfflineExampleTests {
        @Test(
            "a token and its status list may be five seconds ahead of the clock, but never expired",
            arguments: [(-6, "ImmatureSignatureError"), (-5, "valid"), (59, "valid"), (60, "ExpiredSignatureError")])
        func clockSkew(secondsAfterIssue: Int, verdict: String) async throws {
            let repository: String = PythonTool.repository
            let arguments: [String] = [
                "\(repository)/Tests/InteropTools/offline_example.py", "\(repository)/docs/examples/verify.py",
                "\(secondsAfterIssue)",
            ]
            let run: Command = try await Command.run(Python.program, arguments)
            #expect(run.line == verdict, "\(run.transcript)")
        }
    }
}
