extension EventLoop {
    /// A name may have many addresses; nobody tries more than these.
    package static let resolvedAddressesMax = 16
    /// For as long a name that was found before is waited for; then it counts as being where it was.
    static let resolvePatience: Duration = .seconds(1)

    /// The addresses of a host, in the system's order of preference, at least one. Reads numeric
    /// addresses without asking anybody.
    ///
    /// While nobody answers for a name, its last addresses are given: machines that reach each other must not lose each other
    /// with their DNS. Whoever connects checks in every case whom it has reached.
    package func resolve(host: String, port: UInt16) async throws -> [SocketAddress] {
        try await resolve(host: host, port: port, by: .shared, patience: Self.resolvePatience)
    }

    /// The IP addresses that `resolve` would return if the lookup failed now.
    package static func lastAddresses(of host: String) -> [String]? {
        NameLookups.shared.lastAddresses(of: host)?.compactMap(\.hostText)
    }

    /// Sets them from an earlier run, unless this process has already resolved the name.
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
                let wait = NameWait(on: self) { answer in
                    if case .failure = answer, let last = lookups.lastAddresses(of: host) {
                        return continuation.resume(returning: .success(last))
                    }
                    continuation.resume(returning: answer)
                }
                let bound = LoopBound(confined: wait, on: self)
                lookups.find(host) { answer in _ = self.execute { bound.value.end(answer) } }
                guard let last = lookups.lastAddresses(of: host) else { return }
                wait.timer.schedule(after: patience) { bound.value.end(.success(last)) }
            }
            if !hasBegun { continuation.resume(returning: .failure(.loopEnded)) }
        }
        return try answer.get().map { $0.withPort(port) }
    }
}

/// Ends once, by whichever comes first. Confined to its loop.
private final class NameWait {
    let timer: LoopTimer
    private var tell: ((NameLookups.Answer) -> Void)?

    init(on loop: EventLoop, _ tell: @escaping (NameLookups.Answer) -> Void) {
        timer = LoopTimer(on: loop)
        self.tell = tell
    }

    func end(_ answer: NameLookups.Answer) {
        timer.cancel()
        let tell = tell
        self.tell = nil
        tell?(answer)
    }
}
