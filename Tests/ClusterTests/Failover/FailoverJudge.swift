import JOSE

/// Runs commands on the laptop during each fault of a plan. Each must succeed, and take effect exactly once.
struct FailoverJudge {
    private let cluster: FailoverCluster
    private var violations: [String] = []
    /// The duration of each command, for the test's output.
    private var durations: [String] = []

    static func judge(_ plan: FailoverPlan) async throws -> (violations: [String], durations: [String]) {
        try await MachineNetwork.with(machines: FailoverCluster.machineCount) { network in
            let cluster = FailoverCluster(in: network)
            var judge = FailoverJudge(cluster: cluster)
            do {
                try await judge.run(plan)
            } catch {
                await cluster.killAll()
                throw error
            }
            await cluster.killAll()
            return (judge.violations, judge.durations)
        }
    }

    private mutating func run(_ plan: FailoverPlan) async throws {
        try await cluster.form()
        for (number, step) in plan.steps.enumerated() {
            let name = "step\(number)"
            try await cluster.administer(cluster.names[0], "token", "create", "--subject", name, "--name", name)
            try await cluster.withFault(step) { healthy in
                try await Task.sleep(for: step.pause)
                try await useRemote(name, during: step.fault, healthy: healthy)
            }
        }
    }

    private mutating func useRemote(_ name: String, during fault: FailoverPlan.Fault, healthy: String) async throws {
        let keysBefore = try await count("/1.0/keys", on: healthy)
        // A second rotation would add another key, and a second creation would fail.
        try await expectSuccess(["key", "rotate", "--algorithm", "ES256", "--activate-in", "1h"], during: fault)
        try await expectSuccess(["role", "create", name, "--allow", "audit"], during: fault)
        let roles = try await expectSuccess(["role", "list"], during: fault)
        if !roles.contains(name) { violations.append("\(fault): role list lacks the new role") }
        let members = try await expectSuccess(["cluster", "list"], during: fault)
        if !members.contains(healthy) { violations.append("\(fault): cluster list shows another cluster") }
        try await expectSuccess(["revoke", name, "--kind", "owner", "--yes"], during: fault)

        let newKeys = try await count("/1.0/keys", on: healthy) - keysBefore
        if newKeys != 1 { violations.append("\(fault): one rotation created \(newKeys) keys") }
        let revocations = try await count("/1.0/revocations", on: healthy) { $0["subject"] == .string(name) }
        if revocations != 1 { violations.append("\(fault): one revocation was stored \(revocations) times") }
    }

    @discardableResult
    private mutating func expectSuccess(_ arguments: [String], during fault: FailoverPlan.Fault) async throws -> String
    {
        let began = ContinuousClock.now
        let command = try await cluster.onLaptop(arguments + ["--remote", "prod"])
        let label = "\(fault) \(arguments[0] == "revoke" ? "revoke" : arguments.prefix(2).joined(separator: "-"))"
        durations.append("\(label) \(Int((ContinuousClock.now - began) / .milliseconds(1))) ms")
        if command.exitCode != 0 { violations.append("\(label): \(command.transcript)") }
        return command.output
    }

    private func count(_ target: String, on name: String, where isCounted: (JSON) -> Bool = { _ in true })
        async throws -> Int
    {
        try await eventually("\(name) lists \(target)", within: .seconds(90)) {
            try await cluster.get(target + "?consistency=linearizable", on: name).metadata.arrayValue
        }.count(where: isCounted)
    }
}
