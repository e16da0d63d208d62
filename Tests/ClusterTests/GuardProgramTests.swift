import TestTraits
import Testing

extension ClusterTests {
    @Suite("Running a proxy in a test", .ci)
    struct GuardProgramTests {
        @Test("a program that exits ends the wait for it, and the failure has its log")
        func earlyExit() async throws {
            let folder: String = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            var waitFailure: TestFailure?
            let failure: TestFailure? = await #expect(throws: TestFailure.self) {
                try await GuardProgram.run("sh", ["-c", "echo no port"], folder: folder, log: "\(folder)/log") {
                    do {
                        _ = try await eventually("the program serves") { Bool?.none }
                    } catch {
                        waitFailure = error as? TestFailure
                    }
                }
            }
            #expect(waitFailure?.description == "sh exited:\nno port")
            #expect(failure?.description == "sh exited:\nno port")
        }

        @Test("a program starts in its own directory, so it needs no access to the clone")
        func workingDirectory() async throws {
            let folder: String = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            let log: String = "\(folder)/log"
            try await GuardProgram.run("sh", ["-c", "pwd; exec sleep infinity"], folder: folder, log: log) {
                _ = try await eventually("the program prints") { Files.text(log).isEmpty ? nil : true }
            }
            #expect(Files.tail(log) == folder)
        }
    }
}
