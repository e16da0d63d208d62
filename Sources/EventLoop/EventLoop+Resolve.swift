extension EventLoop {
    /// The maximum number of addresses that are kept for one name.
    package static let resolvedAddressesMax: Int = 16
    /// How long to wait for a name that was resolved before. After this time, its last addresses are used.
    static let resolvePatience: Duration = .seconds(1)

    /// Returns at least one address of a host, in the system's order of preference. An IP address needs no lookup.
    ///
    /// If the lookup fails or is slow, this returns the name's last addresses, so that a DNS outage does not disconnect
    /// machines that can reach each other. The caller authenticates its peer in any case.
    package func resolve(host: String, port: UInt16) async throws -> [SocketAddress] {
        try await resolve(host: host, port: port, by: .shared, patience: Self.resolvePatience)
    }

    /// The IP addresses that `resolve` would return if the lookup failed now.
    package static func lastAddresses(of host: String) -> [String]? {
        NameLookups.shared.lastAddresses(of: host)?.compactMap(\.hostText)
    }

    /// Restores the last addresses from an earlier run, unless this process has already resolved the name.
    package static func restoreLastAddresses(_ texts: [String], of host: String) {
        let addresses: [SocketAddress] = texts.prefix(resolvedAddressesMax).compactMap {
            SocketAddress(HostPort(host: $0, port: 0))
        }
        if !addresses.isEmpty, lastAddresses(of: host) == nil { NameLookups.shared.remember(addresses, of: host) }
    }

    func resolve(host: String, port: UInt16, by lookups: NameLookups, patience: Duration) async throws
        -> [SocketAddress]
    {
        if let address = SocketAddress(HostPort(host: host, port: port)) { return [address] }
        let answer: NameLookups.Answer = await withCheckedContinuation { continuation in
            let hasBegun = execute {
                self.lookUp(host, by: lookups, patience: patience) { continuation.resume(returning: $0) }
            }
            if !hasBegun { continuation.resume(returning: .failure(.loopEnded)) }
        }
        return try answer.get().map { $0.withPort(port) }
    }

    /// Runs on the loop, and calls `completion` once.
    private func lookUp(
        _ host: String, by lookups: NameLookups, patience: Duration,
        completion: @escaping (NameLookups.Answer) -> Void
    ) {
        let wait = NameWait(on: self) { answer in
            if case .failure = answer, let lastAddresses = lookups.lastAddresses(of: host) {
                completion(.success(lastAddresses))
            } else {
                completion(answer)
            }
        }
        let boundWait = LoopBound(confined: wait, on: self)
        lookups.find(host) { answer in
            _ = self.execute { boundWait.value.end(answer) }
        }
        if let lastAddresses = lookups.lastAddresses(of: host) {
            wait.timer.schedule(after: patience) { boundWait.value.end(.success(lastAddresses)) }
        }
    }
}

/// Waits for a lookup or a timer, and reports only the result that arrives first. Confined to its loop.
private final class NameWait {
    let timer: LoopTimer
    private var completion: ((NameLookups.Answer) -> Void)?

    init(on loop: EventLoop, _ completion: @escaping (NameLookups.Answer) -> Void) {
        timer = LoopTimer(on: loop)
        self.completion = completion
    }

    func end(_ answer: NameLookups.Answer) {
        timer.cancel()
        let completion = completion
        self.completion = nil
        completion?(answer)
    }
}
