import Foundation
import Raft
import Testing

@testable import TrustStore

/// A restore and a new member replay old log entries, so each must change the same rows as in the version that wrote it.
///
/// Each line in `Histories` has a hash of the changed rows, and the bytes of the command. Never change the file of a
/// released level. `CREDENCE_WRITE_HISTORY=1` writes that of the newest level.
@Suite("Replaying the golden history of each feature level")
struct GoldenHistoryTests {
    private static let levels = TrustState.firstFeatureLevel...TrustState.featureLevel

    private static func file(ofLevel level: Int64) -> URL {
        URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Histories/level-\(level).txt")
    }

    private static func history(ofLevel level: Int64) throws -> [(hash: Substring, command: Command)] {
        try String(contentsOf: file(ofLevel: level), encoding: .utf8).split(separator: "\n").map { line in
            let parts = line.split(separator: " ", maxSplits: 1)
            return (parts[0], try Command(decoding: Array(parts[1].utf8)))
        }
    }

    private static func write(level: Int64) throws {
        var log = Log()
        let lines = SampleHistory().commands.map { command in
            "\(hash(of: log.apply(command))) \(String(decoding: command.encode(), as: UTF8.self))\n"
        }
        try Data(lines.joined().utf8).write(to: file(ofLevel: level))
    }

    /// FNV-1a. The stored outcome of the command is one of the rows.
    private static func hash(of transition: Transition) -> String {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for change in transition.changes {
            let place = "\(change.collection.rawValue) \(change.key) \(change.origin?.index.rawValue ?? 0) "
            for byte in Array(place.utf8) + (change.value ?? [0]) { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        }
        return String(hash, radix: 16)
    }

    @Test("every entry changes the recorded rows, and the rows load as the same state", arguments: levels)
    func replay(level: Int64) throws {
        let isWriting = ProcessInfo.processInfo.environment["CREDENCE_WRITE_HISTORY"] != nil
        if isWriting, level == TrustState.featureLevel { try Self.write(level: level) }
        var log = Log()
        for (hash, command) in try Self.history(ofLevel: level) {
            let transition = log.apply(command)
            try #require(Self.hash(of: transition) == hash, "line \(log.index), \(command.kind.name)")
        }
        #expect(log.state.featureLevel >= level)
        #expect(try log.reloaded() == log.state)
    }

    @Test("each history has an accepted change of every kind in the one before it, and the newest has all kinds")
    func coverage() throws {
        var previous: Set<String> = []
        for level in Self.levels {
            var log = Log()
            var accepted: Set<String> = []
            for (_, command) in try Self.history(ofLevel: level) where log.state.featureLevel <= level {
                if log.apply(command).refusal == nil { accepted.insert(command.kind.name) }
            }
            #expect(previous.subtracting(accepted) == [], "level \(level)")
            previous = accepted
        }
        #expect(Set(ChangeKind.all.map(\.name)).subtracting(previous) == [])
    }
}
