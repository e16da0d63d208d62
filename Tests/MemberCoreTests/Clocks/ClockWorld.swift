import Notation
import Raft

@testable import MemberCore

/// Simulates a cluster with faulty clocks for 75 seconds in quarter-second steps, with time reports, leader changes,
/// restarts, lossy links, tokens and revocations. The seed determines the run. Changes commit immediately, because this
/// tests time and not the log.
final class ClockWorld {
    /// The fault scenario.
    enum Trouble: String, CaseIterable {
        /// A minority, or one of two members, has any kind of clock fault, briefly or permanently.
        case one
        /// All clocks are wrong together for less than ten seconds.
        case short
        /// A minority is wrong from the start. In a two-member cluster, one clock starts in 1970.
        case start
        /// All clocks are wrong at boot, and NTP corrects them one by one.
        case step
        /// One machine is paused, and neither of its clocks counts the pause.
        case pause
        /// All machines lose power while one clock is permanently wrong.
        case dark
        /// One machine's monotonic clock jumps by a few seconds.
        case back
        /// Two of three clocks have the same error, and the log's time is repaired afterwards.
        case most
        /// The log's time is a year ahead, and is then repaired.
        case repair
        case calm
    }

    /// In seconds. Correct clocks are off by up to 0.1 s, reports take up to 0.2 s, and tokens use whole seconds.
    static let tolerance = 1.5
    static let start = 2_000_000_000.0
    private static let length = 75.0
    private static let step = 0.25
    static let year = 31_536_000.0
    private static let sizes = [3, 20, 100, 3_600, 86_400, year]

    struct Token {
        let issuedAt: Double
        let expiresAt: Double
        let madeAt: Double
        let life: Double
        let subject: Int
        /// Nil for an external issuer.
        let key: Int?
    }

    struct Revocation {
        /// Nil if all tokens are revoked.
        let subject: Int?
        var before: Double
        let madeAt: Double
    }

    /// The pause of one machine. Times are in seconds.
    struct Pause {
        var machine: Int
        let at: Double
        let length: Double
        /// The time from `at` until NTP has corrected the machine's wall clock.
        let ntp: Double
    }

    let trouble: Trouble
    let machines: [ClockMachine]
    var random: SplitMix64
    var violations: Set<String> = []
    private(set) var verdicts = 0
    private(set) var changes = 0
    var log = start - 3_600
    var leader: Int?
    var tokens: [Token] = []
    var revocations: [Revocation] = []
    var key = 0
    /// Until this time, most clocks or the log's time are wrong, so no invariant is checked.
    private(set) var voidUntil = start
    private var repairAt = Double.infinity
    private var electionAt = 0.0
    private var restarts = false
    private(set) var pause: Pause?
    private var delays: [[Double]] = []
    private var deafUntil: [[Double]]

    init(_ trouble: Trouble, seed: UInt64, besideReleased: Bool = false) {
        self.trouble = trouble
        random = SplitMix64(seed: seed &* 31 &+ UInt64(Trouble.allCases.firstIndex(of: trouble) ?? 0))
        let clusterSizes = Self.clusterSizes(for: trouble, besideReleased: besideReleased)
        var count = 3
        if trouble != .most { count = clusterSizes.randomElement(using: &random) ?? 3 }
        var machines: [ClockMachine] = []
        for number in 0..<count { machines.append(ClockMachine(number: number, at: Self.start, using: &random)) }
        self.machines = machines
        deafUntil = machines.map { _ in machines.map { _ in 0 } }
        for _ in machines { delays.append(machines.map { _ in Double.random(in: 0.005...0.2, using: &random) }) }
        leader = Int.random(in: 0..<count, using: &random)
        breakClocks()
        if besideReleased { release() }
        for machine in machines { machine.log = log }
        restarts = (trouble == .one || trouble == .start) && count > 1
    }

    /// Three appears twice, so that it is chosen more often.
    private static func clusterSizes(for trouble: Trouble, besideReleased: Bool) -> [Int] {
        if besideReleased { return [3, 3, 5] }
        let needsSecondMachine = [.one, .pause, .dark, .back].contains(trouble)
        return needsSecondMachine ? [2, 3, 3, 5] : [1, 2, 3, 3, 5]
    }

    // MARK: - Faults

    private func fault(from start: Double, to end: Double) -> ClockFault {
        let kind = random.below(7) < 5 ? ClockFault.Kind.jump : ClockFault.Kind.allCases[1 + random.below(2)]
        let size = (kind == .drift ? [0.1, 0.5, 3] : Self.sizes).randomElement(using: &random) ?? 0
        return ClockFault(kind: kind, size: sign * size, start: start, end: end)
    }

    private var sign: Double { random.below(2) == 0 ? -1 : 1 }

    private func jump(_ sizes: [Double], from start: Double, to end: Double = .infinity) -> ClockFault {
        ClockFault(kind: .jump, size: sign * (sizes.randomElement(using: &random) ?? 0), start: start, end: end)
    }

    private func minority(_ count: Int) -> [ClockMachine] { Array(machines.shuffled(using: &random).prefix(count)) }

    private func breakClocks() {
        let start = Self.start
        let count = machines.count
        let most = count > 2 ? (count - 1) / 2 : 1
        switch trouble {
        case .one:
            let from = start + Double.random(in: 5...30, using: &random)
            let fault = fault(from: from, to: from + ([1, 3, 12, 30, .infinity].randomElement(using: &random) ?? 1))
            var oscillation = 0.0
            if count > 2, random.below(20) < 3 { oscillation = sign * (random.below(2) == 0 ? 0.001 : 0.01) }
            for machine in minority(1 + random.below(most)) {
                if oscillation == 0 { machine.fault = fault } else { machine.oscillate(oscillation, from: start) }
            }
        case .dark: minority(1)[0].fault = jump(Array(Self.sizes[2...]), from: start + 10)
        case .short:
            let from = start + Double.random(in: 5...30, using: &random)
            let fault = jump(Array(Self.sizes[1...]), from: from, to: from + Double.random(in: 0.5...9, using: &random))
            for machine in machines { machine.fault = fault }
        case .start:
            let fault =
                count > 2
                ? fault(from: start - 1, to: .infinity)
                : ClockFault(kind: .jump, size: -start, start: start - 1, end: .infinity)
            if count > 1 { for machine in minority(most) { machine.fault = fault } }
        case .step:
            let sizes: [Double] = [-start, -86_400, -600, -20]
            let size: Double = sizes.randomElement(using: &random) ?? 0
            for machine in machines {
                machine.fault = ClockFault(
                    kind: .jump, size: size, start: start - 1,
                    end: start + 5 + Double.random(in: 0...10, using: &random))
            }
            voidUntil = start + 26
        case .most:
            let fault = jump(Array(Self.sizes[2...]), from: start + 10, to: start + 40)
            for machine in minority(2) { machine.fault = fault }
            repairAt = start + 55
            voidUntil = start + 55
        case .repair:
            log += Self.year
            repairAt = start + 20
            voidUntil = start + 20
        case .pause:
            let lengths: [Double] = [30, 3_600, 2_592_000]
            let length: Double = lengths.randomElement(using: &random) ?? 30
            let machine = random.below(count)
            let at = start + Double.random(in: 15...30, using: &random)
            pause = Pause(machine: machine, at: at, length: length, ntp: Double.random(in: 1...30, using: &random))
        case .back, .calm: break
        }
    }

    /// Makes the first machine run the released version. Its clock must be correct, because that version relies on it.
    private func release() {
        machines[0].isReleased = true
        if pause?.machine == 0 { pause?.machine = 1 }
        guard let good = machines.first(where: { $0.fault == nil }), machines[0].fault != nil else { return }
        if case .drift? = machines[0].fault?.kind, machines[0].rate != 1 {
            return machines[0].oscillate(0, from: Self.start)
        }
        swap(&good.fault, &machines[0].fault)
    }

    // MARK: - Simulation steps

    func run() -> ClockWorld {
        for tick in 0..<Int(Self.length / Self.step) { advance(tick, to: Self.start + Double(tick) * Self.step) }
        return self
    }

    func areMostRight(at time: Double) -> Bool { machines.count { $0.isRight(at: time) } * 2 > machines.count }

    private func chance(_ share: Double) -> Bool { Double.random(in: 0..<1, using: &random) < share }

    private func advance(_ tick: Int, to time: Double) {
        restartSome(time)
        strike(tick, time)
        if machines.count > 2, trouble != .pause, trouble != .dark, chance(0.01) {
            deafUntil[random.below(machines.count)][random.below(machines.count)] =
                time + Double.random(in: 1...8, using: &random)
        }
        let running = machines.filter(\.isUp)
        report(running, time)
        let voters = machines.map(\.id)
        for machine in running {
            _ = machine.clock.tick(
                wall: Int64(machine.wall(at: time) * 1_000), voters: voters, at: machine.instant(at: time))
        }
        elect(running, time)
        if time >= repairAt { repair(time) }
        change(running, time)
        useTokens(running, time)
    }

    /// At most one machine is down at a time, so a majority, or the other of two machines, keeps running.
    private func restartSome(_ time: Double) {
        guard restarts, time > Self.start + 4 else { return }
        if let down = machines.first(where: { !$0.isUp }) {
            guard chance(0.06) else { return }
            down.isUp = true
            down.restart(at: time, log: log)
        } else if chance(0.02),
            machines.allSatisfy({ $0.isReleased || $0.now(at: time) != nil || time - $0.startedAt > 4 })
        {
            machines[random.below(machines.count)].isUp = false
        }
    }

    private func strike(_ tick: Int, _ time: Double) {
        if trouble == .back, tick == 80 { machines[0].leap = sign * ([3, 8].randomElement(using: &random) ?? 3) }
        if trouble == .dark, tick == 100 { for machine in machines { machine.restart(at: time, log: log) } }
        guard let pause else { return }
        let machine = machines[pause.machine]
        if machine.lost == 0, time >= pause.at {
            machine.lost = pause.length
            machine.isSetSince = false
            // Another leader was elected during the pause.
            if leader == pause.machine, machines.count > 2 { leader = (pause.machine + 1) % machines.count }
        }
        if time >= pause.at + pause.ntp { machine.isSetSince = true }
    }

    /// A paused machine is unreachable for half a second while it reconnects.
    private func isCutOff(_ machine: Int, _ time: Double) -> Bool {
        pause.map { $0.machine == machine && (0..<0.5).contains(time - $0.at) } ?? false
    }

    private func report(_ running: [ClockMachine], _ time: Double) {
        for sender in running {
            let told = sender.isReleased ? nil : sender.now(at: time)
            for reader in running
            where reader !== sender && deafUntil[sender.number][reader.number] <= time && !isCutOff(reader.number, time)
            {
                let delay = delays[sender.number][reader.number]
                reader.heardAt = time
                reader.clock.heard(
                    wall: Int64(sender.wall(at: time - delay) * 1_000), time: told.map { Int64(($0 - delay) * 1_000) },
                    from: sender.id,
                    at: reader.instant(at: time))
            }
        }
    }

    private func elect(_ running: [ClockMachine], _ time: Double) {
        let isMajority = running.count * 2 > machines.count
        if let leader, !machines[leader].isUp || !isMajority {
            self.leader = nil
            electionAt = time + 1
        }
        if leader == nil, isMajority, time >= electionAt {
            leader = running.randomElement(using: &random)?.number
        } else if isMajority, chance(0.01), let heir = running.randomElement(using: &random), !isExcused(heir, time) {
            leader = heir.number
        }
        guard let leader else { return }
        for machine in running where !isCutOff(machine.number, time) && deafUntil[leader][machine.number] <= time {
            machine.provenAt = machine.steady(at: time)
            machine.log = log
        }
    }

    /// Commits a timestamped entry. Some entries revoke all tokens issued to a subject until now.
    private func change(_ running: [ClockMachine], _ time: Double) {
        guard let leader, chance(0.5), !isExcused(machines[leader], time) else { return }
        changes += 1
        guard let now = machines[leader].now(at: time) else { return }
        let before = log
        log = max(log, now)
        if chance(0.15) {
            let latest = machines[leader].clock.latestIssueSeconds(at: machines[leader].instant(at: time)).map(
                Double.init)
            revocations.append(
                Revocation(
                    subject: random.below(4), before: machines[leader].isReleased ? log.rounded(.down) : latest ?? now,
                    madeAt: time))
        }
        if areMostRight(at: time), time > voidUntil, log > time + Self.tolerance, before <= time + Self.tolerance {
            violations.insert("log ahead")
        }
        for machine in running { machine.log = log }
    }

    /// Applies the entry that sets the time back. It invalidates all earlier tokens and clamps later timestamps to the
    /// new time.
    private func repair(_ time: Double) {
        repairAt = .infinity
        let clocks = machines.map { $0.wall(at: time) }.sorted()
        log = clocks[(clocks.count - 1) / 2]
        key += 1
        for position in revocations.indices { revocations[position].before = min(revocations[position].before, log) }
        revocations.append(Revocation(subject: nil, before: log, madeAt: time))
        for machine in machines { machine.log = log }
    }

    /// Returns true if no algorithm could know the time: the machine was paused, neither of its clocks counted the
    /// pause, and it has received no report since.
    func isExcused(_ machine: ClockMachine, _ time: Double) -> Bool {
        if trouble == .back { return machine.number == 0 && time < Self.start + 55 }
        guard let pause, pause.machine == machine.number else { return false }
        return time >= pause.at && machine.heardAt < pause.at + 0.5 && time < pause.at + 6
    }

    func judged() { verdicts += 1 }
}
