import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite(
        "One script with each released binary and the current one", .serialized, .needsFakeTime, .needsReleasedBinaries)
    struct ReleasedScriptTests {
        @Test("exit codes, JSON fields, CSV headers and captured output stay the same", arguments: Release.runnable)
        func script(with release: Release) async throws {
            let steps = try Files.text("\(release.fixtures)/../script.txt").split(separator: "\n").filter {
                !$0.hasPrefix("#")
            }
            .map(Step.init).filter { $0.featureLevel <= release.featureLevel }
            try #require(steps.count > 30)
            try await withReleasedCluster(release) { cluster in
                let released = try await cluster.releasedBinary()
                async let before = run(
                    steps, with: released, on: Member(name: "old", port: 18_471, directory: cluster.directory), cluster)
                async let mixed = run(
                    steps, with: Binary.path, on: Member(name: "mix", port: 18_473, directory: cluster.directory),
                    cluster, server: released)
                let now = try await run(
                    steps, with: Binary.path, on: Member(name: "new", port: 18_472, directory: cluster.directory),
                    cluster)
                for (step, (old, new)) in zip(steps, zip(try await before, now)) {
                    #expect(old.exitCode == step.exitCode, "released: \(step.line): \(old.transcript)")
                    #expect(new.exitCode == step.exitCode, "current: \(step.line): \(new.transcript)")
                    #expect(step.lost(from: old.output, of: release, in: new.output) == [], "\(step.line)")
                }
                // The CLI rejects a response that lacks a required field, so it must know every field that a release omits.
                for (step, (old, new)) in zip(steps, zip(try await before, try await mixed))
                where !new.transcript.contains("this member runs version") {
                    #expect(
                        new.exitCode == step.exitCode, "current CLI, released member: \(step.line): \(new.transcript)")
                    #expect(
                        step.lost(from: old.output, of: release, in: new.output) == [], "released member: \(step.line)")
                }
            }
        }

        /// The binary is the CLI. It is also the only member of a new cluster, unless `server` is given.
        private func run(
            _ steps: [Step], with binary: String, on member: Member, _ cluster: ReleasedCluster, server: String? = nil
        )
            async throws -> [Command]
        {
            try await cluster.start(member, binary: server ?? binary)
            let prelude = #"set -o pipefail; mkdir -p "$1"; cd "$1"; credence() { "$0" "$@"; }; "#
            var results: [Command] = []
            for step in steps {
                results.append(
                    try await cluster.operate(
                        member, ["-c", prelude + step.line, binary, member.data + "-files"], binary: "bash"))
            }
            return results
        }
    }
}

/// One line of `Tests/Released/script.txt`.
private struct Step {
    let featureLevel: Int64
    let exitCode: Int32
    let line: String

    init(_ text: Substring) throws {
        let fields = text.split(separator: " ", maxSplits: 2)
        guard fields.count == 3, let level = Int64(fields[0]), let code = Int32(fields[1]) else {
            throw TestFailure("not a step: \(text)")
        }
        (featureLevel, exitCode, line) = (level, code, String(fields[2]))
    }

    func lost(from old: String, of release: Release, in new: String) -> [String] {
        if line.hasSuffix("--format json"), !old.isEmpty {
            guard let before = try? JSON(parsing: old), let now = try? JSON(parsing: new) else {
                return ["not JSON: \(old), \(new)"]
            }
            if now == [], before != [] { return ["the list is empty"] }
            return AnswerComparison.lostForm(before, in: now)
        }
        if line.hasSuffix("--format csv") {
            let (before, now) = (Self.header(old), Self.header(new))
            // Version 0.3.0 gave the positions of some columns of 0.2.0 to other names.
            let hasMoved = release.version == "0.2.0" && line.hasPrefix("credence access ")
            let isKept = hasMoved ? before.allSatisfy(now.contains) : now.starts(with: before)
            return isKept && !before.isEmpty ? [] : ["the columns were \(before), and are \(now)"]
        }
        return Self.masked(old) == Self.masked(new) ? [] : ["the output was \(old), and is \(new)"]
    }

    private static func header(_ csv: String) -> [Substring] { csv.prefix { !$0.isNewline }.split(separator: ",") }

    /// Replaces the values that differ between any two clusters.
    private static func masked(_ text: String) -> String {
        text.replacing(#/-----\n[^\-]+-----END/#, with: "<pem>").replacing(
            #/eyJ[\w\-]+\.[\w\-]+\.[\w\-]+/#, with: "<jwt>"
        )
        .replacing(#/eyJ[\w+/=]+/#, with: "<base64>").replacing(#/[\w\-]{20,}/#) { "<\($0.output.count) characters>" }
        .replacing(#/1847[123]/#, with: "<port>")
    }
}
