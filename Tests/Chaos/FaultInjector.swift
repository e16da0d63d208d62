import Foundation
import JOSE

/// Does things to the cluster and undoes them, one after the other, from a seed.
struct FaultInjector {
    let fleet: Fleet
    let trouble: Trouble
    let kinds: [FaultKind]
    private var random: Randomness

    init(fleet: Fleet, trouble: Trouble, kinds: [FaultKind], seed: UInt64) {
        self.fleet = fleet
        self.trouble = trouble
        self.kinds = kinds
        random = Randomness(seed: seed)
    }

    private var all: [Int] { Array(fleet.names.indices) }

    /// The leader as often as all others together. Draws the same numbers whether or not somebody leads.
    private mutating func victim() -> Int {
        let prefersLeader = random.below(2) == 0, other = random.below(fleet.names.count)
        return prefersLeader ? fleet.leader(askedOf: all) ?? other : other
    }

    mutating func injectOne(measuredBy meter: RejectionMeter) throws {
        let kind: FaultKind = kinds[random.below(kinds.count)]
        try meter.measure(kind.rawValue) { try inject(kind) }
    }

    private mutating func inject(_ kind: FaultKind) throws {
        switch kind {
        case .kill: try killSome()
        case .pause: try pause(victim())
        case .partition: try partition()
        case .link: try spoilLink(of: victim())
        case .disk: try fillDisks()
        case .clock: try moveClock(of: victim())
        case .address: try move()
        case .log: try leaveLogUnread(of: victim())
        case .descriptors: try useUpDescriptors(of: victim())
        case .restart: try restart(victim())
        case .transfer: try transfer()
        }
    }

    private func names(_ slots: [Int]) -> String { slots.map { fleet.names[$0] }.joined(separator: " ") }

    /// A fault lasts until those that it touched say that they are ready, and have proved their states current since it
    /// was undone: from then on they are held to it.
    private func during(_ kind: FaultKind, _ what: String, _ members: [Int], _ work: () throws -> Void) throws {
        Report.say(what)
        let fault = trouble.begin(kind, what, members)
        try work()
        let undone = Clock.now()
        for member in members { try fleet.awaitProof(member, since: undone) }
        trouble.end(fault, undone: undone)
    }

    /// One; the majority; or all at once. Without a majority nobody stays fresh, so that touches everybody.
    private mutating func killSome() throws {
        let size = [1, 1, 1, 1, fleet.names.count / 2 + 1, fleet.names.count][random.below(6)]
        let first = victim(), others = all.shuffled(using: &random).filter { $0 != first }
        let chosen = [first] + others.prefix(size - 1)
        let pause = random.between(0.1, 4)
        let touched = size > 1 ? all : chosen
        try during(.kill, "kill -9 \(names(chosen))", touched) {
            for slot in chosen { fleet.end(slot, by: SIGKILL) }
            Clock.pause(seconds: pause)
            for slot in chosen { try fleet.start(slot) }
        }
    }

    private mutating func pause(_ slot: Int) throws {
        let length = random.between(0.1, 8)
        try during(.pause, "pause \(names([slot]))", [slot]) {
            fleet.signal(slot, SIGSTOP)
            Clock.pause(seconds: length)
            fleet.signal(slot, SIGCONT)
        }
    }

    private mutating func partition() throws {
        guard let network = fleet.network else { return }
        let slot = victim(), length = random.between(1, 9)
        let others = all.filter { $0 != slot }
        let shape = random.below(4)
        // A bridge leaves one member that both others reach; one-way cuts may starve anybody.
        let touched = shape == 0 || shape == 1 ? [slot] : all
        try during(.partition, ["isolate", "isolate", "cut one way from", "bridge around"][shape] + " \(names([slot]))", touched) {
            for other in others where shape < 2 {
                try network.cut(from: slot, to: other)
                try network.cut(from: other, to: slot)
            }
            if shape == 2 { for other in others { try network.cut(from: slot, to: other) } }
            if shape == 3, others.count > 1 {
                try network.cut(from: others[0], to: others[1])
                try network.cut(from: others[1], to: others[0])
            }
            Clock.pause(seconds: length)
            for member in all { try network.heal(member) }
        }
    }

    private mutating func spoilLink(of slot: Int) throws {
        guard let network = fleet.network else { return }
        let percent = 1 + random.below(20), isSlow = random.below(2) == 0, length = random.between(2, 8)
        try during(.link, (isSlow ? "slow link of" : "\(percent) % loss at") + " \(names([slot]))", [slot]) {
            if isSlow { try network.slow(slot) } else { try network.lose(percent: percent, at: slot) }
            Clock.pause(seconds: length)
            try network.heal(slot)
        }
    }

    /// Of one, of the majority, or of all; and half of the time the members are killed meanwhile. Who is not killed verifies on,
    /// so that nobody may notice but by changes that are refused.
    private mutating func fillDisks() throws {
        let size = [1, 1, fleet.names.count / 2 + 1, fleet.names.count][random.below(4)]
        let chosen = Array(all.shuffled(using: &random).prefix(size)), length = random.between(1, 8), kills = random.below(4)
        let touched = kills < 2 ? [] : size > 1 ? all : chosen
        try during(.disk, "full disk of \(names(chosen))\(touched.isEmpty ? "" : ", killed meanwhile")", touched) {
            try SmallDisk.fill(chosen.map(fleet.data))
            Clock.pause(seconds: length)
            if !touched.isEmpty {
                for slot in chosen { fleet.end(slot, by: SIGKILL) }
                for slot in chosen { try fleet.start(slot) }
                Clock.pause(seconds: length)
            }
            try SmallDisk.makeRoom(chosen.map(fleet.data))
            // A disk that failed for good wants a restart; a full one does not.
            Clock.pause(seconds: 2)
            for slot in chosen {
                fleet.noteUnexpectedExit(of: slot)
                if !fleet.isRunning(slot) { try fleet.start(slot) }
            }
        }
    }

    /// One wall clock that jumps, or runs fast or slow, and is right again. Nobody may notice but, for some milliseconds, who
    /// asks that member: it may have stood still, and proves its state current again.
    private mutating func moveClock(of slot: Int) throws {
        let size = [1, 20, 600, 3_600, 86_400, 31_536_000][random.below(6)] * (random.below(2) == 0 ? 1 : -1)
        let length = random.between(1, 12), drifts = random.below(4) == 0
        try during(.clock, "clock \(drifts ? "drifts to " : "")\(size) s at \(names([slot]))", [slot]) {
            let steps = drifts ? 8 : 1
            for step in 1...steps {
                try fleet.setClock(of: slot, to: size * step / steps)
                Clock.pause(seconds: length / Double(steps))
            }
            try fleet.setClock(of: slot, to: 0)
        }
    }

    /// One machine, the majority or all come up with other addresses. Where nobody is left whom the others know, each is told of
    /// one: `--peer`.
    private mutating func move() throws {
        let size = [1, 1, fleet.names.count / 2 + 1, fleet.names.count][random.below(4)]
        let chosen = Array(all.shuffled(using: &random).prefix(size))
        try during(.address, "new address of \(names(chosen))", size > 1 ? all : chosen) {
            for slot in chosen { fleet.end(slot, by: SIGTERM) }
            for slot in chosen { try fleet.move(slot) }
            let hint = size == fleet.names.count ? ["--peer", fleet.address(chosen[0])] : []
            for slot in chosen { try fleet.start(slot, arguments: slot == chosen[0] ? [] : hint) }
        }
    }

    private mutating func leaveLogUnread(of slot: Int) throws {
        let length = random.between(2, 8)
        try during(.log, "unread log of \(names([slot]))", [slot]) {
            fleet.end(slot, by: SIGTERM)
            try fleet.start(slot, arguments: ["--log-level", "trace"], isLogRead: false)
            try fleet.awaitReady(slot)
            Clock.pause(seconds: length)
            guard fleet.isReady(slot) else { throw ChaosError(description: "\(fleet.names[slot]) does not answer while nobody reads its log") }
            fleet.end(slot, by: SIGTERM)
            try fleet.start(slot)
        }
    }

    private mutating func useUpDescriptors(of slot: Int) throws {
        let length = random.between(1, 5)
        try during(.descriptors, "no more file descriptors at \(names([slot]))", [slot]) {
            try fleet.limitDescriptors(of: slot, isOn: true)
            Clock.pause(seconds: length)
            try fleet.limitDescriptors(of: slot, isOn: false)
        }
    }

    private mutating func restart(_ slot: Int) throws {
        try during(.restart, "restart \(names([slot]))", [slot]) {
            fleet.end(slot, by: SIGTERM)
            try fleet.start(slot)
        }
    }

    /// Nobody may notice.
    private mutating func transfer() throws {
        let asked = fleet.client(random.below(fleet.names.count))
        try during(.transfer, "transfer", []) {
            _ = asked.call("POST", "/1.0/cluster/leader", .object([:]), seconds: 6)
        }
    }

    /// Whatever is left of any fault.
    func healAll() throws {
        for slot in all {
            fleet.signal(slot, SIGCONT)
            try fleet.network?.heal(slot)
            fleet.noteUnexpectedExit(of: slot)
            if !fleet.isRunning(slot) { try fleet.start(slot) }
        }
        for slot in all { try fleet.awaitReady(slot) }
    }
}
