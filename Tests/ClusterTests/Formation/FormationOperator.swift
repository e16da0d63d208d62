import FoundationEssentials
import JOSE
import Subprocess

/// Sets up the hosts one after the other, and makes the mistakes of the plan.
struct FormationOperator {
    /// What a client needs to query any member over TLS.
    struct Reader {
        let token: String
        let fingerprint: String
    }

    let plan: FormationPlan
    let hosts: [FormationHost]

    func formCluster() async throws -> Reader {
        let first = hosts[0]
        try await setUp(first, joinToken: nil)
        let token = try await runOnFirst {
            try await $0.run("token", "create", "--subject", "cron", "--scope", "read", "--audience", "@cluster")
        }
        let fingerprint = try await first.get("/1.0").metadata["environment"]?["certificate_fingerprint"]?.stringValue
        if plan.voterCount == 5 { _ = try await runOnFirst { try await $0.run("config", "set", "voters_max=5") } }
        // A mistake may make the cluster unavailable, so all join tokens are created first.
        var joinTokens: [String] = []
        for host in hosts.dropFirst() {
            joinTokens.append(try await runOnFirst { try await $0.run("cluster", "add", host.name) })
        }
        for (host, joinToken) in zip(hosts.dropFirst(), joinTokens) { try await setUp(host, joinToken: joinToken) }
        for mistake in plan.mistakes where mistake.kind == .lostData { try await loseData(of: hosts[mistake.host]) }
        return Reader(token: token, fingerprint: fingerprint ?? "")
    }

    private func runOnFirst(_ command: (FormationHost) async throws -> Command) async throws -> String {
        try await eventually("the first member runs a command") {
            guard hosts[0].isRunning else { throw TestFailure("the first member is not running") }
            let result = try await command(hosts[0])
            return result.exitCode == 0 ? result.line : nil
        }
    }

    private func setUp(_ host: FormationHost, joinToken: String?) async throws {
        let mistake = plan.setupMistake(on: host.number)
        try await prepareFiles(of: host, for: mistake)
        let token = mistake?.kind.category == .missingToken ? nil : joinToken
        let joinOption = token.map { ["--join", $0] } ?? []
        let options = options(of: host)
        let hasConfiguration = FileManager.default.fileExists(atPath: host.configuration)
        let configOption = ["--config", host.configuration]
        let serve = ["serve"] + options + (hasConfiguration ? configOption : [])
        switch plan.methods[host.number] {
        case .initialize:
            try await host.start(["init"] + options + configOption + joinOption)
            // `init` names the cause of a failure only when it exits.
            _ = try await happens(within: .seconds(90)) { !host.isRunning }
            try await host.reap()
            guard host.exitCode == 0 else { return await host.kill() }
            for clone in plan.mistakes where clone.kind == .cloneOfImage && clone.other == host.number {
                try await copy(host, to: hosts[clone.host])
            }
            try await host.start(["serve"] + configOption)
        case .serveWithOption:
            try await host.start(serve + joinOption)
        case .serveWithVariable:
            let value = mistake?.kind == .emptyJoinVariable ? "" : token
            try await host.start(serve, environment: ["CREDENCE_JOIN": value])
        }
        try await awaitServing(host)
    }

    private func options(of host: FormationHost) -> [String] {
        let kind = plan.setupMistake(on: host.number)?.kind
        var options = ["--data", host.data, "--encrypt-keystore", "false"]
        if kind != .noAddress { options += ["--advertise", plan.advertisedAddress(of: host.number)] }
        if kind == .wrongPort { options += ["--listen", "[::]:\(FormationPlan.port)"] }
        if host.number == 0 { options += ["--name", host.name, "--save-token", "\(host.data).token"] }
        return options
    }

    private func prepareFiles(of host: FormationHost, for mistake: FormationMistake?) async throws {
        guard let mistake else { return }
        switch mistake.kind {
        case .noTokenWithPeer:
            try Files.write("peer: [\"\(FormationPlan.address(0))\"]\n", to: host.configuration)
        case .noTokenWithServiceAddress:
            try Files.write("service-address: [\"\(FormationPlan.address(0))\"]\n", to: host.configuration)
        case .cloneOfRunning:
            let original = hosts[mistake.other]
            try await awaitPromotion(of: original)
            original.send(.suspend)
            defer { original.send(.resume) }
            try await copy(original, to: host)
        default: break
        }
    }

    /// The operator removes the original's paths and addresses from the copied configuration.
    private func copy(_ original: FormationHost, to clone: FormationHost) async throws {
        let copied = try await Command.run("cp", ["--archive", original.data, clone.data])
        guard copied.exitCode == 0 else { throw TestFailure("cannot copy \(original.name): \(copied.transcript)") }
        let lines = Files.text(original.configuration).split(separator: "\n")
        guard !lines.isEmpty else { return }
        let kept = lines.filter { line in !["data:", "advertise:", "listen:"].contains { line.hasPrefix($0) } }
        try Files.write(kept.joined(separator: "\n") + "\n", to: clone.configuration)
    }

    private func loseData(of host: FormationHost) async throws {
        guard host.isRunning else { return }
        try await awaitPromotion(of: host)
        await host.kill()
        try Files.remove(host.data)
        try await host.restart()
        try await awaitServing(host)
    }

    /// Gives the member time to become a voter. Another mistake may prevent that, and a replica never votes.
    private func awaitPromotion(of host: FormationHost) async throws {
        guard host.number < plan.voterCount else { return }
        _ = try await happens(within: .seconds(15)) {
            try await hosts[0].members().contains { $0.isVoter && $0.identity == host.identity }
        }
    }

    /// Waits until the process exits, serves, or keeps trying to join. The rules judge what it has printed.
    private func awaitServing(_ host: FormationHost) async throws {
        let isJoinImpossible = host.number > 0 && !plan.canSendJoin(host.number)
        _ = try await happens(within: .seconds(90)) {
            let hasWarned = FormationRules.warnings(in: host.outputs.last ?? "").contains { $0.contains("join") }
            if !host.isRunning || (isJoinImpossible && hasWarned) { return true }
            guard host.identity != nil else { return false }
            return try await host.get("/1.0/cluster/status").status == 200
        }
        try await host.reap()
    }
}

/// Like `eventually`, for a condition that may never become true.
func happens(within limit: Duration, _ condition: () async throws -> Bool) async throws -> Bool {
    let deadline = ContinuousClock.now + limit
    return try await eventually("the condition is checked", within: limit + .seconds(600)) {
        // The last check begins after the deadline, so a stalled machine cannot make an old result the final one.
        let isLastCheck = ContinuousClock.now >= deadline
        if try await condition() { return true }
        return isLastCheck ? false : nil
    }
}
