import Crypto
import EventLoop
import Testing
import TrustStore

@testable import Cluster

@Suite("The cluster's own CRL, when it is too long")
struct ClusterListTests {
    @Test("after an attempt that came to nothing there is none for ten minutes")
    func holdBack() {
        let start = MonotonicInstant(nanoseconds: 1_000_000_000_000)
        var hold = HoldBack()
        #expect(!hold.isOn(now: start))
        hold.begin(now: start)
        #expect(hold.isOn(now: start) && hold.isOn(now: start + .seconds(599)))
        #expect(!hold.isOn(now: start + .seconds(600)))
    }
}
