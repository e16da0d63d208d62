import FoundationEssentials
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("The documentation")
    struct DocumentationTests {
        private static let runnablePages: [String] = DocumentationPage.all.filter { path in
            (try? DocumentationPage(path))?.boxes.contains { $0.machine != nil && $0.machine != "clone" } ?? true
        }

        @Test("the commands of each page work on a new cluster", .ci, .serialized, arguments: runnablePages)
        func boxes(path: String) async throws {
            let folder = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
            try Files.makeDirectory(folder)
            defer { if ProcessInfo.processInfo.environment["CREDENCE_KEEP_TEST_DATA"] == nil { try? Files.remove(folder) } }
            let python = await Python.hasPyJWT
            var programs: Set<String> = python ? ["jwt", "python3"] : []
            if python, CertificateProxy.Kind.nginx.isInstalled { programs.insert("nginx") }
            var ports: [Int: Int] = [:]
            for port in DocumentedMachines.documentedPorts { ports[port] = try await FreePorts.take() }
            let page = try DocumentationPage(path)
            let needsCluster = path != DocumentedMachines.installation && page.boxes.contains { $0.machine?.hasPrefix("m") == true }
            let setup = needsCluster ? try DocumentationPage(DocumentedMachines.installation) : nil
            let machines = DocumentedMachines(folder: folder, ports: ports, programs: programs)
            try Files.write(machines.script(of: page, after: setup), to: "\(folder)/script")
            let done = try await Command.run(
                "bash", ["\(folder)/script"],
                environment: ["CREDENCE_UNDER_TEST": Binary.path, "PYTHON": python ? Python.program : nil], input: "", secondsMax: 300)
            #expect(done.exitCode == 0, "\(String(done.errorOutput.suffix(4_000)))")
        }

        @Test("a box that fails, or has another exit code or output than it says, is a failure, and its page and line are named")
        func failingBoxes() async throws {
            let folder = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
            try Files.makeDirectory(folder)
            defer { try? Files.remove(folder) }
            let machines = DocumentedMachines(folder: folder, ports: [:], programs: [])
            let outputs = [("1\n3", true), ("3\n1", false), ("4", false)].map { ("```sh run m1\nseq 3\n```\n```text output\n\($0.0)\n```", $0.1) }
            let samples = [("m2  voter  7", true), ("m2  replica  7", false), ("m2  voter", false)].map {
                ("```sh run m1\necho m1 voter 12 >&2\n```\n```text sample\n\($0.0)\n```", $0.1)
            }
            for (box, isGood) in outputs + samples + [("```sh run m1\nfalse\ntrue\n```", false), ("```sh run m1 exit=4\ntrue\n```", false), ("```sh run m1 exit=1\nfalse\n```", true)] {
                let page = DocumentationPage(path: "docs/x.md", text: box)
                try Files.write(machines.script(of: page), to: "\(folder)/script")
                let done = try await Command.run("bash", ["\(folder)/script"], environment: ["CREDENCE_UNDER_TEST": Binary.path], input: "")
                #expect((done.exitCode == 0) == isGood && done.errorOutput.contains("docs/x.md, line 1, on m1"), "\(box)\n\(done.transcript)")
            }
        }

        @Test("the manual's index or the contributing guide links to every page")
        func index() throws {
            let listed = try DocumentationPage("docs/README.md").links.map { "docs/\($0.target)" } + DocumentationPage("CONTRIBUTING.md").links.map(\.target)
            #expect(DocumentationPage.all.filter { $0.hasPrefix("docs/") && !listed.contains($0) } == [])
            #expect(try Self.runnablePages.flatMap { try DocumentationPage($0).boxes }.count { $0.machine != nil } > 40, "the boxes are still found")
        }

        @Test("every link leads to a file that is there, and to a heading in it", arguments: DocumentationPage.all)
        func links(path: String) throws {
            let page = try DocumentationPage(path)
            let folder = path.split(separator: "/").dropLast().joined(separator: "/")
            for (line, target) in page.links where !target.contains("://") {
                let parts = target.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
                let file = parts[0].isEmpty ? path : URL(filePath: "/\(folder)/\(parts[0])").standardized.path.trimmingPrefix("/").description
                #expect(FileManager.default.fileExists(atPath: "\(DocumentationPage.root)/\(file)"), "\(path):\(line): \(target)")
                guard parts.count == 2, file.hasSuffix(".md") else { continue }
                #expect(try DocumentationPage(file).anchors.contains(parts[1]), "\(path):\(line): \(target)")
            }
        }

        @Test("the reference lists every metric and every logged error")
        func fileAgrees() throws {
            let reference = try MetricsReference()
            #expect(reference.metrics.count > 15 && reference.errors.count > 12, "they are still found")
            let file = "\(DocumentationPage.root)/docs/reference/metrics.md"
            if ProcessInfo.processInfo.environment["CREDENCE_WRITE_REFERENCE"] != nil { try Files.write(reference.text, to: file) }
            #expect(Files.text(file) == reference.text, "run this test with CREDENCE_WRITE_REFERENCE=1 and read the difference")
        }

        @Test("the troubleshooting page has every reason of /readyz")
        func readiness() {
            let page = Files.text("\(DocumentationPage.root)/docs/operating/alarms.md")
            let source = Files.text("\(DocumentationPage.root)/Sources/API/Standards/PublicEndpoints.swift")
            let names = Set(source.matches(of: /\.unavailable\(\s*\.(\w+),/).map(\.1))
            let reasons = names.map { $0.replacing(/[A-Z]/) { "_" + $0.output.lowercased() } }
            #expect(reasons.count == 4)
            for reason in reasons { #expect(page.contains("`\(reason)`"), "\(reason)") }
        }
    }
}
