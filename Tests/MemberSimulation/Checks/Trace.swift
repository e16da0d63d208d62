import Instants
import MemberCore
import Raft
import TrustStore

/// Hashes the events and effects of a run, so that two runs can be compared. It can also print them.
final class Trace {
    private(set) var hash = StableHash()
    private(set) var eventCount = 0
    private let prints: Bool

    init(prints: Bool) { self.prints = prints }

    func note(_ text: @autoclosure () -> String, at time: TrueTime) {
        if prints { print("\(time / 1_000).\(String(1_000 + time % 1_000).dropFirst()) ms: \(text())") }
    }

    func record(_ input: Input, on process: MemberProcess) {
        eventCount += 1
        hash.mix(process.cluster.now)
        hash.mix(process.machine.slot)
        hash.mix(process.core.term.rawValue)
        guard prints else { return }
        switch input {
        case .call(let id, .propose(let encoded, _)):
            note("\(process.machine.name) call \(id.rawValue): \(encoded.proposal.change)", at: process.cluster.now)
        case .call(let id, let call):
            note("\(process.machine.name) call \(id.rawValue): \(call)", at: process.cluster.now)
        case .connectionChanged(let peer, let isOpen):
            let name = process.cluster.machines[peer.slot].name
            note(
                "\(process.machine.name) is \(isOpen ? "connected to" : "disconnected from") \(name)",
                at: process.cluster.now)
        default: break
        }
    }

    func record(_ effect: Effect, on process: MemberProcess) {
        hash.mix(1)
        switch effect {
        case .send(_, let peer), .forward(_, _, let peer), .addAddresses(_, let peer): hash.mix(peer.low)
        case .confirmFreshness(let instant): hash.mix(instant.nanoseconds)
        case .setClusterTime(let offset, _): hash.mix(offset ?? 0)
        case .publish(let update):
            hash.mix(bytes: update.applied.digest.chain.prefix(8))
            hash.mix(bytes: update.applied.digest.effects.prefix(8))
            note("\(process.machine.name) applied \(update.applied.index)", at: process.cluster.now)
        case .answer(let id, let result):
            hash.mix(id.rawValue)
            note("\(process.machine.name) answers \(id.rawValue): \(result)", at: process.cluster.now)
        case .log(let line):
            hash.mix(bytes: line.message.utf8)
            note(
                "\(process.machine.name) logs: \(line.message) \(line.metadata.map { "\($0)=\($1)" }.sorted())",
                at: process.cluster.now)
        default: break
        }
    }
}
