import FoundationEssentials
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Documentation examples that use cluster/up")
    struct ReadmeTests {
        /// `cluster/up` takes minutes, so the test links three members into the directories that it would create.
        @Test("all code blocks succeed when run in order in one shell")
        func boxes() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let folder = "\(cluster.directory)/clone"
                let run = "\(folder)/cluster/run"
                try Files.makeDirectory(run)
                try Files.makeDirectory("\(folder)/.build/release")
                for member in members {
                    try FileManager.default.createSymbolicLink(
                        atPath: "\(run)/\(member.name)", withDestinationPath: member.data)
                }
                try FileManager.default.createSymbolicLink(
                    atPath: "\(folder)/.build/release/credence", withDestinationPath: Binary.path)
                try Files.write(await cluster.adminToken, to: "\(run)/admin.token")
                try Files.write(
                    try await members[0].operate("cluster", "certificate", "--authority").output,
                    to: "\(run)/authority.crt")
                let boxes = try DocumentationPage.all.flatMap { try DocumentationPage($0).boxes }.filter {
                    $0.machine == "clone"
                }
                #expect(!boxes.isEmpty, "the boxes are still found")
                var script = "set -euo pipefail\ncd \(folder)\n" + boxes.map(\.text).joined(separator: "\n")
                for (member, port) in zip(members, 8441...) {
                    script = script.replacing("127.0.0.1:\(port)", with: member.address)
                }
                try Files.write(script, to: "\(folder)/script")
                let done = try await Command.run(
                    "bash", ["-x", "\(folder)/script"], environment: ["CREDENCE_ADDRESS": nil, "CREDENCE_TOKEN": nil],
                    input: "")
                let shown = try DocumentationPage("README.md").boxes.filter { $0.words == ["text", "output"] }.map(
                    \.text
                ).joined(separator: "\n")
                #expect(done.output.split(whereSeparator: \.isNewline).joined(separator: "\n") == shown)
                #expect(done.exitCode == 0, "\(String(done.transcript.suffix(4_000)))")
            }
        }
    }
}
