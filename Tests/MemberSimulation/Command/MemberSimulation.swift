import Glibc

@main
enum MemberSimulation {
    /// A campaign must reach each situation of `Coverage` at least once in this many seeds, on average.
    private static let seedsPerSituation = 200
    private static let failuresMax = 5

    static func main() async {
        let options: Options
        do throws(Options.UsageError) {
            options = try Options(Array(CommandLine.arguments.dropFirst()))
        } catch {
            print("invalid option or value: \(error.argument)\n\(Options.usage)")
            exit(2)
        }
        exit(await run(options) ? 0 : 1)
    }

    private static func run(_ options: Options) async -> Bool {
        #if CREDENCE_MUTANTS
            if options.runsMutants { return MutantCheck.run(options) }
            guard MutantCheck.activate(options.mutant) else { return false }
        #endif
        if let verifiers = options.verifiers { return FleetRun.run(verifiers: verifiers, seed: options.firstSeed) }
        guard let seed = options.replayedSeed else { return await runCampaign(options) }
        let outcome = options.outcome(ofSeed: seed)
        print("seed \(seed): \(outcome.violation?.description ?? "no violation")")
        print("\(outcome.eventCount) events, trace \(String(outcome.trace, radix: 16))")
        return outcome.violation == nil
    }

    private static func runCampaign(_ options: Options) async -> Bool {
        let campaign = Campaign(
            firstSeed: options.firstSeed, seedCount: options.seeds ?? (options.minutes > 0 ? 0 : 200),
            minimumDuration: .seconds(60 * options.minutes), threads: options.threads, failuresMax: failuresMax,
            runSeed: { options.outcome(ofSeed: $0) })
        let result = await campaign.run()
        let situations: [Coverage.Situation] = options.judgesAvailability ? [] : Coverage.Situation.allCases
        let mode: String = options.judgesAvailability ? " --availability" : ""
        for situation in situations { print("  \(situation): \(result.coverage[situation])") }
        for failure in result.failures {
            print(
                "seed \(failure.seed): \(failure.violation?.description ?? "")\n  replay: MemberSimulation\(mode) --seed \(failure.seed) --trace"
            )
        }
        print(
            "\(result.seedCount) seeds, \(result.eventCount) events, \(result.failures.count) violations, trace \(String(result.trace, radix: 16))"
        )
        let rare = situations.filter { result.coverage[$0] < result.seedCount / seedsPerSituation }
        if !rare.isEmpty {
            print("these situations occurred too rarely: \(rare.map { "\($0)" }.joined(separator: ", "))")
        }
        return result.failures.isEmpty && rare.isEmpty
    }
}
