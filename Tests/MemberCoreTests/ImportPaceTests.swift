import Instants
import Raft
import TestTraits
import Testing

@testable import MemberCore

@Suite("Pacing of large imports")
struct ImportPaceTests {
    @Test("replicas stay busy and within two seconds of a much faster leader", .slow, arguments: [2, 20, 200])
    func follows(partsPerSecond: UInt64) {
        var pace = ImportPace()
        var committed: UInt64 = 0
        var applied: UInt64 = 0
        var told: UInt64 = 0
        var behindMax: UInt64 = 0
        for millisecond in UInt64(1)...20_000 {
            if millisecond.isMultiple(of: 1_000 / partsPerSecond) { applied = min(applied + 1, committed) }
            if millisecond.isMultiple(of: 400) { told = applied }
            let now = MonotonicInstant(nanoseconds: millisecond * 1_000_000)
            guard pace.hasRoom(applied: [LogIndex(told)], now: now) else { continue }
            committed += 1
            pace.committed(LogIndex(committed))
            behindMax = max(behindMax, committed - applied)
        }
        #expect(behindMax <= 2 * partsPerSecond)
        #expect(applied >= 15 * partsPerSecond)
    }

    @Test(
        "an import does not wait if there are no replicas, or for the slowest tenth of them",
        arguments: [(0, 0, true), (1, 9, true), (2, 8, false)])
    func slowest(behind: Int, current: Int, hasRoom: Bool) {
        var pace = ImportPace()
        for part in 1...ImportPace.partsMax + 1 { pace.committed(LogIndex(UInt64(part))) }
        let applied = Array(repeating: LogIndex(9_999), count: current) + Array(repeating: .zero, count: behind)
        let found = pace.hasRoom(applied: applied, now: MonotonicInstant(nanoseconds: 1))
        #expect(found == hasRoom)
    }
}
