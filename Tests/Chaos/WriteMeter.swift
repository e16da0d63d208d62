import Dispatch
import JOSE

/// Revokes subjects continuously through each member while that member is ready, as a load balancer would.
final class WriteMeter {
    struct Write {
        let slot: Int
        let startedAt: UInt64
        let isCommitted: Bool
    }

    private let stop = StopFlag()
    private let writes = Gathered<Write>()
    private var threads: [DispatchSemaphore] = []

    init(_ fleet: Fleet, through slots: [Int]) {
        threads = slots.map { slot in
            Threads.start { [stop, writes, socket = fleet.socket(slot)] in
                let client = UnixHTTPClient(socket: socket)
                while !stop.isSet {
                    Clock.pause(seconds: 0.1)
                    guard client.call("GET", "/readyz", seconds: 1)?.status == 200 else { continue }
                    let start: UInt64 = Clock.now()
                    let body: JSON = ["subject": .string("user-\(slot)-\(start)"), "wait": "committed"]
                    let status = client.call("POST", "/1.0/revocations", body, seconds: 20)?.status
                    writes.add(Write(slot: slot, startedAt: start, isCommitted: (200..<300).contains(status ?? 0)))
                }
            }
        }
    }

    /// Waits for the writes that are under way, and returns all of them.
    @discardableResult func finish() -> [Write] {
        stop.set()
        for thread in exchange(&threads, with: []) { thread.wait() }
        return writes.all
    }
}
