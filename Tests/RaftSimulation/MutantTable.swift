import Glibc
import Raft

/// Runs the deliberate bugs. A simulation that misses a bug others really had is not worth running.
struct MutantTable {
    private let options: Options

    init(_ options: Options) { self.options = options }

    func run() async -> Bool {
        var failures: [Mutant] = []
        print("mutant (Tests/README.md), seen in, class: seeds until the first and third kill, invariants")
        for mutant in Mutant.allCases where options.mutant == nil || options.mutant == mutant {
            if await !run(mutant) { failures.append(mutant) }
        }
        print(failures.isEmpty ? "all mutants caught" : "not caught as they should be: \(failures.map(\.rawValue))")
        return failures.isEmpty
    }

    private func run(_ mutant: Mutant) async -> Bool {
        let record = MutantRecord.of(mutant)
        let seeds = min(options.seeds ?? .max, record.seedsMax)
        // How soon a seed catches what a script proves is only of interest to whoever asks for that one bug.
        let searches = !record.isScripted || options.mutant != nil
        let known = knownKills(of: mutant, within: seeds)
        var runs = known ?? []
        if known == nil, searches {
            runs = await Campaign(first: options.first, seeds: seeds, mutant: mutant, workers: options.workers, violationsMax: 3).run().violations
        }
        let kills = runs.map { Int($0.seed - options.first) + 1 }
        let invariants = Set(runs.compactMap(\.violation?.invariant))
        let isIntended = !invariants.isDisjoint(with: record.invariants)
        var isCaught = record.isScripted ? isCaughtByScript(mutant) : kills.count >= 3 && isIntended
        if ScriptedCases.alsoSearched.contains(mutant), !isCaughtByScript(mutant) { isCaught = false }
        let seen = !searches ? "" : kills.isEmpty ? "no kill in \(seeds)" : "\(kills[0])/\(kills.count > 2 ? "\(kills[2])" : "-")"
        let verdict = isCaught ? (record.isScripted ? "(by script)" : "") : isIntended ? "TOO FEW" : "SURVIVED, expected \(record.invariants)"
        print("\(mutant.rawValue) \(padded("\(mutant)", to: 32)) \(padded(record.seenIn, to: 34)) \(record.grade.rawValue) "
            + "\(padded(seen, to: 12)) \(invariants.sorted().joined(separator: " ")) \(verdict)")
        if known == nil, isCaught, !record.isScripted, options.first == 1, kills[2] > KnownKills.seedsWorthKeeping {
            print("    for KnownKills.swift: .\(mutant): \(kills.prefix(3)),")
        }
        fflush(nil)
        return isCaught
    }

    /// Nil unless three of the known seeds, all among those that a search would try, still catch it as intended.
    private func knownKills(of mutant: Mutant, within count: Int) -> [RunResult]? {
        let allowed = options.first..<options.first + UInt64(count)
        let runs = Set(KnownKills.seeds[mutant] ?? []).sorted().filter(allowed.contains).map { seed in
            TrapReport.running(seed, on: 0)
            return runSeed(seed, mutant: mutant).result
        }
        let invariants = runs.compactMap(\.violation?.invariant)
        let holds = invariants.count >= 3 && invariants.count == runs.count
        return holds && invariants.contains(where: MutantRecord.of(mutant).invariants.contains) ? runs : nil
    }

    /// The script must tell the bug from its absence.
    private func isCaughtByScript(_ mutant: Mutant) -> Bool {
        do throws(RestoreError) {
            let isKept = try ScriptedCases.isKept(mutant, with: nil)
            let isBroken = try !ScriptedCases.isKept(mutant, with: mutant)
            return isKept && isBroken
        } catch { return false }
    }

    private func padded(_ text: String, to width: Int) -> String {
        text + String(repeating: " ", count: max(0, width - text.count))
    }
}
