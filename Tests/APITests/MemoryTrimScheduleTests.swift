import Testing

@testable import API

@Suite("When a member returns freed memory")
struct MemoryTrimScheduleTests {
    private func trims(_ mebibytes: [Int]) -> [Bool] {
        var schedule = MemoryTrimSchedule()
        return mebibytes.map { schedule.isDue(residentBytes: $0 << 20) }
    }

    @Test("a steady member never trims")
    func steady() { #expect(!trims([50, 52, 51, 55, 50, 57]).contains(true)) }

    @Test("growth starts a limited number of attempts, and later growth counts from the smaller size")
    func growth() {
        #expect(trims([50, 300, 300, 60, 60, 60, 60, 100]) == [false, true, true, true, true, false, false, true])
    }
}
