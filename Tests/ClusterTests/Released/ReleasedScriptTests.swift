import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("One script with the previous release and the current binary", .needsFakeTime, .needsReleasedBinary)
    struct ReleasedScriptTests {
        @Test("exit codes, JSON fields, CSV columns, captured output and verdicts stay the same")
        func script() async throws {
            let steps = try ScriptStep.all()
            try #require(steps.count > 30)
            try await withReleasedCluster(.previous) { cluster in
                let old = try await cluster.releasedBinary()
                let new = Binary.path
                func run(_ name: String, port: Int, cli: String, server: String) async throws -> [ScriptRun.Outcome] {
                    try await ScriptRun(name: name, port: port, cli: cli, server: server, cluster: cluster).outcomes(
                        of: steps)
                }
                async let released = run("old", port: 18_471, cli: old, server: old)
                async let current = run("new", port: 18_472, cli: new, server: new)
                async let newCLI = run("cli", port: 18_473, cli: new, server: old)
                async let newMember = run("srv", port: 18_474, cli: old, server: new)
                let expected = try await released
                try requireVariedVerdicts(in: expected)
                let olderCLI = "released CLI, current member"
                let runs = try await [
                    ("released", expected), ("current", current), ("current CLI, released member", newCLI),
                    (olderCLI, newMember),
                ]
                var findings: [String] = []
                for (name, outcomes) in runs {
                    for (step, (before, now)) in zip(steps, zip(expected, outcomes)) {
                        if name == olderCLI, step.needsCurrentCLI { continue }
                        findings += differences(of: step, from: before, in: now).map { "\(step.line): \(name): \($0)" }
                    }
                }
                for mismatch in try IntendedBreak.all().mismatches(with: findings, in: .script) {
                    Issue.record("\(mismatch)")
                }
            }
        }

        /// The comparison of verdicts would pass if it found no credentials, or if the member rejected all of them.
        private func requireVariedVerdicts(in outcomes: [ScriptRun.Outcome]) throws {
            let verdicts = outcomes.flatMap(\.first.changedVerdicts)
            for kind in ["token", "API key", "certificate"] {
                let ofKind = verdicts.filter { $0.key.hasPrefix(kind) }.map(\.value)
                try #require(ofKind.contains("valid"), "no \(kind) was valid")
                try #require(ofKind.contains { $0.hasSuffix("_revoked") }, "no \(kind) was revoked")
            }
        }

        private func differences(
            of step: ScriptStep, from before: ScriptRun.Outcome, in now: ScriptRun.Outcome
        ) -> [String] {
            var found = step.lost(from: before.first.command.output, in: now.first.command.output)
            found += now.first.differences(fromExitCode: step.exitCode, verdicts: before.first.changedVerdicts)
            guard let expected = before.second, let second = now.second else { return found }
            var repeated = step.lostWhenRepeated(from: expected.command.output, in: second.command.output)
            repeated += second.differences(fromExitCode: expected.command.exitCode, verdicts: expected.changedVerdicts)
            return found + repeated.map { "in the second run, \($0)" }
        }
    }

    @Suite("The comparison of a step's output")
    struct ScriptStepTests {
        @Test(
            "a new CSV column may appear only at the end",
            arguments: [
                ("csv", "a,b", "a,b,c", true), ("csv", "a,b", "a,c,b", false), ("csv", "a,b", "a", false),
                ("json", #"{"a":1,"b":1}"#, #"{"a":1,"b":1,"c":1}"#, true),
                ("json", #"{"a":1,"b":1}"#, #"{"a":1,"c":1,"b":1}"#, false),
            ])
        func columns(format: String, old: String, new: String, isAllowed: Bool) throws {
            let step = try ScriptStep("0 credence thing show --format \(format)")
            #expect(step.lost(from: old, in: new).isEmpty == isAllowed)
        }

        @Test(
            "every step is repeated, except a plain query and one that is marked",
            arguments: [
                ("credence revoke vpn", true), ("new_key list --format json", true),
                ("once credence revoke vpn", false),
                ("credence token list --format csv", false), ("credence token show a && credence revoke a", true),
            ])
        func repetition(line: String, isRepeated: Bool) throws {
            #expect(try ScriptStep("0 \(line)").isRepeated == isRepeated)
        }
    }
}
