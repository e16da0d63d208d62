import TrustStore

/// The command line of the member simulation.
struct Options {
    struct UsageError: Error {
        let argument: String
    }

    static let usage = """
        usage: MemberSimulation [--seeds N] [--minutes M] [--from S] [--threads T]   Run seeds. The default is 200 seeds from 1.
               MemberSimulation --seed S [--trace]                                   Replay one seed.
               MemberSimulation --verifiers N [--from S]                             Measure a cluster with N verifiers.
        With --availability, a seed has only faults that must not interrupt verification.
        In the build of Tests/MemberMutants/build:
               MemberSimulation --mutants [--mutant ID]                              Check that each deliberate bug is caught.
               MemberSimulation --seed S --mutant ID [--trace]                       Replay one seed with a deliberate bug.
        """

    var seeds: Int?
    var minutes = 0
    var firstSeed: UInt64 = 1
    var threads = 1
    var replayedSeed: UInt64?
    var verifiers: Int?
    var printsTrace = false
    var judgesAvailability: Bool = false
    var runsMutants = false
    var mutant: String?

    func outcome(ofSeed seed: UInt64) -> RandomRun.Outcome {
        (judgesAvailability ? AvailabilityRun.outcome : RandomRun.outcome)(seed, printsTrace)
    }

    init(_ arguments: [String]) throws(UsageError) {
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            func number() throws(UsageError) -> Int {
                guard let value = rest.popFirst().flatMap({ Int($0) }), (0..<1_000_000_000_000_000).contains(value)
                else {
                    throw UsageError(argument: argument)
                }
                return value
            }
            switch argument {
            case "--seeds": seeds = try number()
            case "--minutes": minutes = try number()
            case "--from": firstSeed = UInt64(try number())
            case "--threads": threads = min(max(1, try number()), 256)
            case "--seed": replayedSeed = UInt64(try number())
            case "--verifiers":
                let count = try number()
                guard count + FleetRun.voters <= StateLimits.membersMax else { throw UsageError(argument: argument) }
                verifiers = count
            case "--availability": judgesAvailability = true
            case "--trace": printsTrace = true
            #if CREDENCE_MUTANTS
                case "--mutants": runsMutants = true
                case "--mutant": mutant = rest.popFirst() ?? ""
            #endif
            default: throw UsageError(argument: argument)
            }
        }
    }
}
