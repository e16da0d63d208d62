import Instants
import Testing

@testable import MemberCore

@Suite("Throttle")
struct ThrottleTests {
    private func admitted(by throttle: inout Throttle, _ seconds: [Int]) -> [Int] {
        seconds.filter { throttle.admits(MonotonicInstant(nanoseconds: 0) + .seconds($0)) }
    }

    @Test("admits immediately, then one period after the last admission, and only once after a long pause")
    func periods() {
        var throttle = Throttle(.seconds(10))
        #expect(admitted(by: &throttle, [0, 9, 10, 19, 95, 96, 104, 105]) == [0, 10, 95, 105])
        throttle.reset()
        #expect(admitted(by: &throttle, [106, 107]) == [106])
    }

    @Test("with waitsFirst, the period starts at the first call, including after a reset")
    func waitsFirst() {
        var throttle = Throttle(.seconds(10), waitsFirst: true)
        #expect(admitted(by: &throttle, [50, 59, 60, 61]) == [60])
        throttle.reset()
        #expect(admitted(by: &throttle, [90, 99, 100]) == [100])
    }
}
