import Foundation
import JOSE

/// Measures for how long each member rejects a valid token.
final class RejectionMeter {
    private let sockets: [String]
    private let token: String
    private var seconds: [(fault: String, byMember: [Double])] = []

    init(_ fleet: Fleet) throws {
        sockets = fleet.sockets
        let body: JSON = [
            "subject": "meter", "scopes": ["read"], "audience": "@cluster", "expires_in": 864_000, "algorithm": "ES256",
        ]
        guard
            let token: String = fleet.client(0).call("POST", "/1.0/tokens", body, seconds: 30)?.metadata["token"]?
                .stringValue
        else {
            throw ChaosError(description: "cannot issue the token for measuring rejections")
        }
        self.token = token
    }

    var rows: [(String, String)] {
        seconds.map {
            (
                "seconds of rejection: \($0.fault)",
                $0.byMember.map { "\(($0 * 10).rounded() / 10)" }.joined(separator: ", ")
            )
        }
    }

    /// Returns the members that rejected the token during `work`.
    ///
    /// - Parameter running: The members for which a missing response counts as a rejection.
    @discardableResult func measure(_ fault: String, running: [Int] = [], during work: () throws -> Void) rethrows
        -> Set<Int>
    {
        let stop = StopFlag()
        let rejections = Gathered<(slot: Int, nanoseconds: UInt64)>()
        let threads: [DispatchSemaphore] = sockets.enumerated().map { slot, socket in
            Threads.start { [token] in
                let client = UnixHTTPClient(socket: socket)
                while !stop.isSet {
                    let verdict: JSON? = client.call(
                        "POST", "/1.0/tokens/verify", ["token": .string(token)], seconds: 1)?.metadata
                    let start: UInt64 = Clock.now()
                    Clock.pause(seconds: 0.1)
                    let isRejected: Bool = verdict?["valid"]?.boolValue.map(!) ?? running.contains(slot)
                    if isRejected { rejections.add((slot, Clock.now() - start)) }
                }
            }
        }
        defer {
            stop.set()
            for thread in threads { thread.wait() }
        }
        try work()
        let row: Int = seconds.firstIndex { $0.fault == fault } ?? seconds.count
        if row == seconds.count { seconds.append((fault, sockets.map { _ in 0 })) }
        for (slot, nanoseconds) in rejections.all { seconds[row].byMember[slot] += Double(nanoseconds) / 1e9 }
        return Set(rejections.all.map(\.slot))
    }
}
