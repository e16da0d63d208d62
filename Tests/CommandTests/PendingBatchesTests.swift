import Synchronization
import Testing

@testable import Commands

@Suite("The requests of an import that are in flight")
struct PendingBatchesTests {
    @Test("a wait leaves the newest request in flight")
    func overlap() async {
        var batches = PendingBatches<String>()
        batches.start(keyCount: 3) { "first" }
        batches.start(keyCount: 4) { "second" }
        await batches.wait(leaving: 1)
        #expect(batches.responses == ["first"] && batches.doneCount == 3)
        await batches.wait(leaving: 0)
        #expect(batches.responses == ["first", "second"] && batches.failure == nil)
    }

    @Test(
        "only an independent batch between the second and the last overlaps the previous one",
        arguments: [(1, true, false, 1), (2, true, false, 1), (2, false, false, 2), (2, true, true, 2)])
    func turn(sentCount: Int, isIndependent: Bool, isLast: Bool, expectedDoneCount: Int) async {
        var batches = PendingBatches<String>()
        for _ in 0..<sentCount {
            await batches.wait(leaving: 0)
            batches.start(keyCount: 1) { "sent" }
        }
        await batches.waitForTurn(isIndependent: isIndependent, isLast: isLast)
        #expect(batches.doneCount == expectedDoneCount)
    }

    @Test("a request that fails beside another is repeated alone, and no later request overlaps")
    func oneAtATime() async {
        let attempts = Atomic(0)
        var batches = PendingBatches<String>()
        batches.start(keyCount: 1) { "first" }
        batches.start(keyCount: 1) { () throws(CommandFailure) in
            guard attempts.add(1, ordering: .relaxed).newValue > 1 else { throw .refused("too many connections") }
            return "second"
        }
        await batches.wait(leaving: 0)
        batches.start(keyCount: 1) { "third" }
        await batches.waitForTurn(isIndependent: true, isLast: false)
        #expect(batches.responses == ["first", "second", "third"] && batches.failure == nil && batches.hasRepeated)
    }

    @Test("after a failure, the keys of the later requests are still counted, and the first error is kept")
    func failure() async {
        var batches = PendingBatches<String>()
        batches.start(keyCount: 3) { () throws(CommandFailure) in throw .refused("first") }
        batches.start(keyCount: 4) { () throws(CommandFailure) in throw .refused("second") }
        batches.start(keyCount: 5) { "third" }
        await batches.wait(leaving: 1)
        #expect(batches.failure == .refused("first") && batches.doneCount == 5)
    }
}
