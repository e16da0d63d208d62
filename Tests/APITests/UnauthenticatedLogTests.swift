import Testing

@testable import API

@Suite("Logging of rejected client certificates")
struct UnauthenticatedLogTests {
    @Test("each certificate is logged at most once a minute, and the number of certificates is limited")
    func bounded() {
        var log = UnauthenticatedLog()
        let again = [0, 59, 60].map { log.isNews("a", at: $0) }
        #expect(again == [true, false, true])
        let told = (0..<(2 * UnauthenticatedLog.countMax)).filter { log.isNews("\($0)", at: 61) }.count
        #expect(told == UnauthenticatedLog.countMax - 1)
        let late = log.isNews("late", at: 61 + UnauthenticatedLog.quietSeconds)
        #expect(late)
    }
}
