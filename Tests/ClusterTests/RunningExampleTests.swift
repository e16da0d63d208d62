import FoundationEssentials
import TestTraits
import Testing

extension ClusterTests {
    @Suite("The manual's running example")
    struct RunningExampleTests {
        private static let pages = ["docs/getting-started/quickstart.md", "docs/guides/proxies.md"]
        private static let application = "docs/examples/behind_proxy.py"

        private static let preamble = """
            set -euo pipefail
            trap 'exit 143' TERM
            trap 'kill $(jobs -p) || true; wait' EXIT
            """

        private struct Step {
            let box: DocumentationPage.Box
            let shownLines: [Substring]
        }

        private static func steps(of path: String) throws -> [Step] {
            let boxes = try DocumentationPage(path).boxes
            return boxes.enumerated().compactMap { index, box in
                guard box.machine == "tarball" else { return nil }
                let output = boxes.dropFirst(index + 1).prefix { $0.words == ["text", "output"] }
                return Step(box: box, shownLines: output.flatMap { $0.text.split(separator: "\n") })
            }
        }

        /// Step N writes its output to the file `output-N`.
        private static func script(of steps: [Step]) -> String {
            var parts = [preamble]
            for (index, step) in steps.enumerated() {
                let exitCheck = step.box.value("exit").map { " && exit 1 || [ $? = \($0) ]" } ?? ""
                parts += ["exec > output-\(index)", step.box.text + exitCheck]
            }
            return parts.joined(separator: "\n")
        }

        /// Lays out the script and the files as in the tarball. Only the ports change, because tests run in parallel.
        private static func unpack(script: String, in folder: String) async throws {
            var ports: [Substring: String] = [:]
            for port in "8441 8442 8443 8451 8080 9000".split(separator: " ") {
                ports[port] = String(try await FreePorts.take())
            }
            var files = ["script": script]
            for path in [application, "cluster/proxies/nginx.conf"] {
                files[path] = Files.text("\(DocumentationPage.root)/\(path)")
            }
            for (path, text) in files {
                let file = URL(filePath: "\(folder)/\(path)")
                try Files.makeDirectory(file.deletingLastPathComponent().path)
                try Files.write(text.replacing(/[0-9]+/) { ports[$0.output] ?? String($0.output) }, to: file.path)
            }
            try FileManager.default.createSymbolicLink(atPath: "\(folder)/credence", withDestinationPath: Binary.path)
        }

        @Test(
            "the quickstart and the proxy guide lead to a revocation that nginx enforces on three members", .ci,
            .enabled("no nginx: see cluster/test") { GuardProgram.path("nginx") != nil })
        func pagesInOrder() async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            let steps = try Self.pages.flatMap(Self.steps)
            try #require(steps.last?.box.text.contains(/(?s)credence revoke.*:8080/) == true)
            try await Self.unpack(script: Self.script(of: steps), in: folder)

            let done = try await Command.run(
                "env", ["--chdir=\(folder)", "bash", "-x", "script"],
                environment: ["TMPDIR": folder, "CREDENCE_ADDRESS": nil, "CREDENCE_TOKEN": nil], secondsMax: 300)
            try #require(done.exitCode == 0, "\(done.errorOutput.suffix(4_000))")
            for (index, step) in steps.enumerated() {
                let printed = Files.text("\(folder)/output-\(index)").split(whereSeparator: \.isNewline)
                #expect(printed.filter { step.shownLines.contains($0) } == step.shownLines, "\(printed)")
            }
        }
    }
}
