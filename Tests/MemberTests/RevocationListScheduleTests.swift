import EventLoop
import Testing

@testable import Cluster

@Suite("When CRLs are fetched")
struct RevocationListScheduleTests {
    private typealias Schedule = FetchSchedule<String>

    private let start = MonotonicInstant(nanoseconds: 1_000_000_000_000)
    private func after(_ seconds: Int64) -> MonotonicInstant { start + .seconds(seconds) }
    private func source(_ url: String = "http://ca.example/a.crl", every seconds: Int64 = 3_600) -> Schedule.Source {
        Schedule.Source(name: "a", version: url, refreshSeconds: seconds)
    }

    private func schedule() -> Schedule {
        var schedule = Schedule()
        schedule.follow([source()], now: start)
        return schedule
    }

    @Test("a new leader asks at once for what it lacks or what ends soon, and for the rest within a minute or the interval")
    func newLeader() {
        let cases: [(refresh: Int64, left: Int64?, chance: Double, expected: Duration)] = [
            (3_600, nil, 0.5, .zero), (3_600, -5, 0.5, .zero), (3_600, 120, 0.5, .zero), (3_600, 121, 0.5, .seconds(30)), (3_600, 121, 0, .zero),
            (3_600, 1_000_000, 0.999, .milliseconds(59_940)), (10, 1_000_000, 0.5, .seconds(5)),
        ]
        for (refresh, left, chance, expected) in cases {
            #expect(FetchRevocationLists.delayOfNewLeader(refreshSeconds: refresh, secondsUntilExpiry: left, chance: chance) == expected, "\(refresh) \(String(describing: left)) \(chance)")
        }
    }

    @Test("a new source is due at once, and after a success when its interval is over, at most a tenth early")
    func regular() {
        var schedule = schedule()
        #expect(schedule.beginNames(now: start) == ["a"])
        #expect(schedule.beginNames(now: after(9_999)) == [], "one at a time")
        schedule.ended(source(), succeeded: true, expiries: [1_000_000], now: start, chance: 0)
        #expect(schedule.beginNames(now: after(3_599)) == [])
        #expect(schedule.beginNames(now: after(3_600)) == ["a"])
        schedule.ended(source(), succeeded: true, expiries: [1_000_000], now: start, chance: 1)
        #expect(schedule.dueAt("a") == after(3_240))
    }

    @Test("a CRL that appears only at nextUpdate, or later, is found promptly with few requests", arguments: [true, false])
    func noOverlap(succeedsBefore: Bool) throws {
        let dueAt: Int64 = 4 * 3_600
        for (lateness, delayMax) in [(0, 0), (1, 2), (15, 2), (100, 10), (3_600, 60)] as [(Int64, Int64)] {
            var schedule = schedule()
            var time: Int64 = 0
            var requestsBefore = 0
            while time < dueAt + lateness {
                if time < dueAt { requestsBefore += 1 }
                schedule.ended(source(), succeeded: succeedsBefore && time < dueAt, expiries: [1_000_000, dueAt - time], now: after(time), chance: 0)
                time = (try #require(schedule.dueAt("a")) - start).components.seconds
            }
            #expect(time - dueAt - lateness <= delayMax && requestsBefore < 25)
        }
    }

    @Test("a CRL that arrives between fetches can make the next one earlier, but never later")
    func arrivalBetweenFetches() {
        var schedule = schedule()
        schedule.ended(source(), succeeded: true, now: start, chance: 0)
        schedule.bringForward("a", expiries: [1_000_000], now: after(10))
        #expect(schedule.dueAt("a") == after(3_600))
        schedule.bringForward("a", expiries: [100], now: after(10))
        #expect(schedule.dueAt("a") == after(60))
    }

    @Test("failures are tried again after ten seconds, twice as long each time, and no later than the interval")
    func backoff() {
        var schedule = schedule()
        for expected in [10, 20, 40, 80, 160, 320, 640, 1_280, 2_560, 3_600, 3_600] as [Int64] {
            schedule.ended(source(), succeeded: false, now: start, chance: 0)
            #expect(schedule.dueAt("a") == after(expected))
        }
        #expect(FetchTiming.delay(refreshSeconds: 604_800, failures: 1_000_000, chance: 0) == .seconds(604_800))
    }

    @Test("a changed source is due at once, whatever the former one came to; one that is gone is forgotten")
    func changed() {
        var schedule = schedule()
        _ = schedule.begin(now: start)
        schedule.follow([source("http://new/")], now: after(1))
        schedule.ended(source(), succeeded: false, now: after(2), chance: 0)
        #expect(schedule.beginNames(now: after(2)) == ["a"])
        schedule.ended(source("http://new/"), succeeded: false, now: after(2), chance: 0)
        schedule.follow([source("http://new/")], now: after(3))
        #expect(schedule.dueAt("a") == after(12), "what has not changed goes on")
        schedule.follow([], now: after(5))
        schedule.ended(source(), succeeded: false, now: after(6), chance: 0)
        #expect(schedule.beginNames(now: after(99_999)) == [])
    }

    @Test("the book of attempts tells the last one, how many failed in a row, and forgets what is not fetched any more")
    func book() {
        var book = RevocationListBook()
        var begins = [book.begin("a"), book.begin("a")]
        book.end("a")
        book.record("a", error: nil, at: 5)
        begins.append(book.begin("a"))
        #expect(begins == [true, false, true], "one at a time")
        book.record("a", error: "404", at: 7)
        book.record("a", error: "404", at: 8)
        book.next("a", at: 20)
        #expect(book.attempts["a"] == RevocationListAttempt(attemptedAt: 8, succeededAt: 5, error: "404", failures: 2, nextAt: 20))
        book.unschedule()
        #expect(book.attempts["a"]?.nextAt == nil)
        #expect(book.doneCount == 1 && book.failedCount == 2)
        book.keep(only: ["b"])
        #expect(book.attempts.isEmpty)
    }
}
