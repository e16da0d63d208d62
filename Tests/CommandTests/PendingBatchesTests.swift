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
