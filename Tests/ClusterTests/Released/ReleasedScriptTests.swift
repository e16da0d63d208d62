import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "One script with each released binary and the current one", .serialized, .needsFakeTime, .needsReleasedBinaries)
    struct ReleasedScriptTests {
        @Test(
            "exit codes, JSON fields, CSV columns, captured output and verdicts stay the same",
            arguments: Release.runnable)
        func script(with release: Release) async throws {
            let steps = try ScriptStep.all(for: release)
            try #require(steps.count > 30)
            let isRecent = Release.all.suffix(2).contains { $0.commit == release.commit }
            let depth: ScriptRun.Depth = isRecent ? .repetitionsAndVerdicts : .singleRuns
            try await withReleasedCluster(release) { cluster in
                let old = try await cluster.releasedBinary()
                let new = Binary.path
                func run(_ name: String, port: Int, cli: String, server: String) async throws -> [ScriptRun.Outcome] {
                    try await ScriptRun(name: name, port: port, cli: cli, server: server, cluster: cluster).outcomes(
                        of: steps, depth: depth)
                }
                async let released = run("old", port: 18_471, cli: old, server: old)
                async let current = run("new", port: 18_472, cli: new, server: new)
                async let newCLI = run("cli", port: 18_473, cli: new, server: old)
                async let newMember = run("srv", port: 18_474, cli: old, server: new)
                let expected = try await released
                if isRecent { try requireVariedVerdicts(in: expected) }
                let olderCLI = "released CLI, current member"
                let runs = try await [
                    ("released", expected), ("current", current), ("current CLI, released member", newCLI),
                    (olderCLI, newMember),
                ]
                for (name, outcomes) in runs {
                    for (step, (before, now)) in zip(steps, zip(expected, outcomes)) {
                        if name == olderCLI, step.needsNewerCLI(than: release) { continue }
                        if step.mayRefuseMember(of: release),
                            now.first.command.transcript.contains("this member runs version")
                        {
                            continue
                        }
                        for difference in differences(of: step, from: before, of: release, in: now) {
                            Issue.record("\(name): \(step.line): \(difference)")
                        }
                    }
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
            of step: ScriptStep, from before: ScriptRun.Outcome, of release: Release, in now: ScriptRun.Outcome
        ) -> [String] {
            var found = step.lost(from: before.first.command.output, of: release, in: now.first.command.output)
            found += now.first.differences(fromExitCode: step.exitCode, verdicts: before.first.changedVerdicts)
            guard let expected = before.second, let second = now.second else { return found }
            var repeated = step.lostWhenRepeated(from: expected.command.output, of: release, in: second.command.output)
            repeated += second.differences(fromExitCode: expected.command.exitCode, verdicts: expected.changedVerdicts)
            return found + repeated.map { "in the second run, \($0)" }
        }

        @Test(
            "with a member of 0.4.0, a text with two secrets is refused instead of half revoked", .ci,
            arguments: Release.runnable.filter { $0.version == "0.4.0" })
        func severalSecrets(with release: Release) async throws {
            let steps = try [
                "4 0 imports other sha256,subject HASH,other && new_key first >first",
                #"4 0 revokes_in "$(new_key logged)" "image=app@sha256:$(openssl rand -hex 32) KEY=SECRET""#,
                #"4 1 echo "A=$(cat first) B=$(legacy_key other)" | credence revoke -"#,
                #"4 1 echo "A=$(cat first) B=$(credence cluster add m2)" | credence revoke -"#,
                #"4 1 echo "A=$(cat first) B=$(credence cluster add m3 | base64 -d | jq -r .secret)" | credence revoke -"#,
                "4 0 credence role create support --allow revoke --subject 'customer/*'",
                #"4 1 echo "A=$(cat first) B=$(legacy_key other)" | with_role support revoke -"#,
                #"4 1 { cat first; credence client create billing --scope read; } | with_role support revoke -"#,
                #"4 0 credence token verify "$(cat first)""#,
                #"4 0 echo "export CREDENCE_API_TOKEN=$(cat first)" | with_role support revoke -"#,
                #"4 0 is_rejected "$(cat first)""#,
            ].map(ScriptStep.init)
            try await withReleasedCluster(release) { cluster in
                let run = ScriptRun(
                    name: "cli", port: 18_473, cli: Binary.path, server: try await cluster.releasedBinary(),
                    cluster: cluster)
                let outcomes = try await run.outcomes(of: steps, depth: .singleRuns)
                #expect(outcomes.map(\.first.command.exitCode) == steps.map(\.exitCode))
            }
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
            let step = try ScriptStep("1 0 credence thing show --format \(format)")
            let release = try #require(Release.all.last)
            #expect(step.lost(from: old, of: release, in: new).isEmpty == isAllowed)
        }

        @Test(
            "every step is repeated, except a plain query and one that is marked",
            arguments: [
                ("credence revoke vpn", true), ("new_key list --format json", true),
                ("once credence revoke vpn", false),
                ("credence token list --format csv", false), ("credence token show a && credence revoke a", true),
            ])
        func repetition(line: String, isRepeated: Bool) throws {
            #expect(try ScriptStep("1 0 \(line)").isRepeated == isRepeated)
        }
    }
}
