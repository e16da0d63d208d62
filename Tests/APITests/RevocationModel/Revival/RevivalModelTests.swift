import JOSE
import TestTraits
import Testing

@testable import API

/// Runs ordinary commands at random, and presents every credential after each one. No step undoes a revocation, so
/// nothing that has ended may work again. `UndoModelTests` covers the commands that are meant to do that.
@Suite("The revocation model with imports, renames and renewals")
struct RevivalModelTests {
    enum Family: CaseIterable {
        case apiKeys, nodeSecrets, certificates, clients, issuerUsers
    }

    private static let seedsCount = ModelCaller.seedsCount(default: SuiteSize.current == .long ? 200 : 8)
    private static let stepsCount = 30

    @Test("no ordinary command makes a revoked credential work again", .slow, arguments: Family.allCases)
    func model(family: Family) async throws {
        var missing: Set<String>?
        for seed in 0..<Self.seedsCount {
            let outcome = try await Self.run(family, seed: seed)
            if let violation = outcome.violation { Issue.record("seed \(seed): \(violation)") }
            missing = outcome.missingSteps.intersection(missing ?? outcome.missingSteps)
        }
        #expect(missing == [], "these steps never occurred")
    }

    @Test(
        "the model finds the faults of the previous feature level", .slow,
        arguments: [Family.apiKeys, .nodeSecrets, .certificates, .issuerUsers])
    func previousLevel(family: Family) async throws {
        for seed in 0..<UInt64(200)
        where try await Self.run(family, seed: seed, holdsFeatureLevel: true).violation != nil {
            return
        }
        Issue.record("every seed passed")
    }

    private struct Outcome {
        var violation: String?
        var missingSteps: Set<String> = []
    }

    private static func run(_ family: Family, seed: UInt64, holdsFeatureLevel: Bool = false) async throws -> Outcome {
        var outcome = Outcome()
        let unlimited = RequestRateLimit.Settings(perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)
        try await ServedMember.with(strangers: unlimited, holdsFeatureLevel: holdsFeatureLevel) { served in
            let ledger = RevivalLedger(try ModelCaller(served, seed: seed))
            switch family {
            case .apiKeys:
                try await ServedMember.with(strangers: unlimited, holdsFeatureLevel: holdsFeatureLevel) { source in
                    outcome = try await run(APIKeySteps(ledger, source: source), ledger)
                }
            case .nodeSecrets: outcome = try await run(NodeSecretSteps(ledger), ledger)
            case .certificates: outcome = try await run(CertificateSteps(ledger), ledger)
            case .clients: outcome = try await run(ClientSteps(ledger), ledger)
            case .issuerUsers: outcome = try await run(IssuerUserSteps(ledger), ledger)
            }
        }
        return outcome
    }

    private static func run<Steps: RevivalSteps>(_ steps: Steps, _ ledger: RevivalLedger) async throws -> Outcome {
        var outcome = Outcome(missingSteps: Set(Steps.Step.allCases.map { "\($0)" }))
        var history: [String] = []
        for _ in 0..<stepsCount {
            let step = ledger.caller.pick(Array(Steps.Step.allCases) + Steps.frequent)
            ledger.details = []
            if try await steps.take(step) { outcome.missingSteps.remove("\(step)") }
            history.append((["\(step)"] + ledger.details).joined(separator: " "))
            let revived = try await ledger.check(endsRejected: !Steps.reversible.contains(step))
            guard !revived.isEmpty else { continue }
            outcome.violation = "\(revived) must be rejected after \(history.joined(separator: ", "))"
            break
        }
        return outcome
    }
}
