/// Forms the cluster of one plan on real hosts, and checks the rules.
struct FormationJudge {
    struct Judgment {
        var violations: [FormationRules.Violation] = []
        /// What the judge observed and tested.
        var notes: [String] = []
        /// The end of each host's output.
        var logs = ""
    }

    /// The members need a few seconds to notice a change, so a result counts only if it lasts this long.
    private static let stablePeriod: Duration = .seconds(8)
    /// A violation must last longer, because a loaded machine can cause a temporary one.
    private static let violationPeriod: Duration = .seconds(40)
    private static let settlingLimit: Duration = .seconds(240)
    private static let recoveryLimit: Duration = .seconds(60)

    private let plan: FormationPlan
    private let hosts: [FormationHost]
    private var judgment = Judgment()

    static func judge(_ plan: FormationPlan) async throws -> Judgment {
        try await MachineNetwork.with(machines: plan.hosts.count) { network in
            for host in plan.hosts where !plan.firewallRules(of: host).isEmpty {
                try await network.filterInput(of: host, rules: plan.firewallRules(of: host))
            }
            var judge = FormationJudge(plan: plan, hosts: plan.hosts.map { FormationHost($0, in: network) })
            var failure: (any Error)?
            do { try await judge.run() } catch { failure = error }
            for host in judge.hosts { await host.kill() }
            judge.judgment.logs = judge.logs
            if let failure { throw TestFailure("\(failure)\n\(judge.logs)") }
            return judge.judgment
        }
    }

    private mutating func run() async throws {
        let reader = try await FormationOperator(plan: plan, hosts: hosts).formCluster()
        let snapshot = try await settledSnapshot(reader: reader)
        judgment.violations = FormationRules(plan: plan, snapshot: snapshot).violations
        judgment.notes.append("voters \(snapshot.voters.map(\.identity.name))")
        guard let claim = snapshot.reports.max(by: { $0.spareVoters < $1.spareVoters }) else { return }
        judgment.notes.append(claim.quorumSummary)
        if claim.spareVoters > 0 { try await killVoters(toCheck: claim, in: snapshot) }
    }

    /// Takes snapshots until they have led to the same conclusions for long enough.
    private mutating func settledSnapshot(reader: FormationOperator.Reader) async throws -> FormationSnapshot {
        let deadline = ContinuousClock.now + Self.settlingLimit
        var previous: [AnyHashable] = []
        var unchangedSince = ContinuousClock.now
        while true {
            let began = ContinuousClock.now
            let snapshot = try await FormationSnapshot(of: hosts, reader: reader)
            let violatedRules = FormationRules(plan: plan, snapshot: snapshot).violations.map(\.rule)
            let verdicts = snapshot.reports.map(\.verdict)
            let conclusions: [AnyHashable] = [snapshot.members, snapshot.hosts.map(\.process), verdicts, violatedRules]
            if conclusions != previous {
                previous = conclusions
                unchangedSince = began
            }
            let mayImprove = !violatedRules.isEmpty || verdicts.contains { $0?.outcome == "skipped" }
            if began - unchangedSince >= (mayImprove ? Self.violationPeriod : Self.stablePeriod) { return snapshot }
            if began > deadline {
                judgment.notes.append("the cluster did not settle")
                return snapshot
            }
            try await betweenQuestions(longerBy: .seconds(2))
        }
    }

    /// Rule 1: kills each set of as many voters as the doctor says may fail, and restarts them.
    private mutating func killVoters(toCheck claim: DoctorReport, in snapshot: FormationSnapshot) async throws {
        let majority = snapshot.voters.count / 2 + 1
        let voters = snapshot.voters.compactMap(snapshot.actingHost).map { hosts[$0] }
        let inContact = snapshot.members.compactMap(snapshot.actingHost)
            .filter { snapshot.hosts[$0].process == .inContact }.map { hosts[$0] }
        for victims in Self.subsets(of: voters[...], count: min(claim.spareVoters, voters.count)) {
            let names = victims.map(\.name).joined(separator: "+")
            for victim in victims { await victim.kill() }
            guard let token = try await writeAndVerify(on: voters.filter(\.isRunning), majority: majority) else {
                return fail("\(claim.quorumSummary), but without \(names) no write succeeds and verifies on a majority")
            }
            judgment.notes.append("survived without \(names)")
            for victim in victims { try await victim.restart() }
            guard try await allVerify(token, on: inContact) else {
                // A restart can change which of two copies is locked out. The claim was about the earlier state.
                if snapshot.hasStartedClone { return judgment.notes.append("stopped: a clone locks out a member") }
                return fail("after the restart of \(names), not every member verifies tokens again")
            }
        }
    }

    /// Creates a named token, which is a write, and returns it if a majority of the voters verifies it.
    private func writeAndVerify(on survivors: [FormationHost], majority: Int) async throws -> String? {
        var token: String?
        let hasSucceeded = try await happens(within: Self.recoveryLimit) {
            for writer in survivors {
                let name = "probe-\(UInt64.random(in: .min ... .max))"
                let write = try await writer.run("token", "create", "--name", name, "--subject", "ann", "--scope", "a")
                guard write.exitCode == 0 else { continue }
                token = write.line
                var verifying = 0
                for survivor in survivors where try await survivor.verifies(write.line) { verifying += 1 }
                if verifying >= majority { return true }
            }
            return false
        }
        return hasSucceeded ? token : nil
    }

    private func allVerify(_ token: String, on members: [FormationHost]) async throws -> Bool {
        try await happens(within: Self.recoveryLimit) {
            for host in members where try await !host.verifies(token) { return false }
            return true
        }
    }

    private mutating func fail(_ evidence: String) {
        judgment.violations.append(FormationRules.Violation(rule: .voterMayFail, evidence: evidence))
    }

    private static func subsets<Element>(of elements: ArraySlice<Element>, count: Int) -> [[Element]] {
        guard count > 0 else { return [[]] }
        return elements.indices.flatMap { index in
            subsets(of: elements[(index + 1)...], count: count - 1).map { [elements[index]] + $0 }
        }
    }

    private var logs: String {
        hosts.map { "--- \($0.name)\n\($0.recentOutput)" }.joined(separator: "\n")
    }
}
