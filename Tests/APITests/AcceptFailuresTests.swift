import EventLoop
import Testing

@testable import API

@Suite("Logging of accept failures")
struct AcceptFailuresTests {
    @Test("a run of failures is reported once, and again only after a minute without failures")
    func news() {
        let failures = AcceptFailures()
        let start = MonotonicInstant(nanoseconds: 0)
        #expect(failures.isNews(at: start))
        for second in 1...300 { #expect(!failures.isNews(at: start + .seconds(second))) }
        #expect(!failures.isNews(at: start + .seconds(360)))
        #expect(failures.isNews(at: start + .seconds(421)))
    }
}
