import EventLoop
import Testing

@testable import HTTP

@Suite("Clients that connect at intervals")
struct RegularClientsTests {
    private let clients = RegularClients()

    private func connect(_ host: String, at milliseconds: Int) -> Bool {
        clients.noteConnection(from: host, at: MonotonicInstant(nanoseconds: 0) + .milliseconds(milliseconds))
    }

    @Test("a client is regular from its second connection, unless it sends a burst or pauses for over a minute")
    func intervals() {
        let times = [0, 2_000, 2_001, 2_040, 59_000, 61_000, 130_000, 132_000]
        #expect(times.map { connect("probe", at: $0) } == [false, true, false, false, true, true, false, true])
    }

    @Test("more addresses than the limit are not remembered, and do not displace a regular client")
    func limit() {
        _ = connect("probe", at: 0)
        _ = connect("probe", at: 59_000)
        for number in 0...RegularClients.countMax { #expect(!connect("client-\(number)", at: 60_000)) }
        #expect(connect("client-0", at: 61_000))
        #expect(!connect("client-\(RegularClients.countMax)", at: 61_000))
        #expect([61_000, 119_000, 121_000].allSatisfy { connect("probe", at: $0) })
    }
}
