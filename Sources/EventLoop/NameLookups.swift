internal import CUV
internal import Glibc
internal import Synchronization

/// Resolves host names, each on its own thread.
///
/// The system resolver can block for half a minute if a name's servers are unreachable. A lookup therefore delays only
/// callers that want the same name. It does not delay other names or libuv's pool, which has only four threads.
final class NameLookups: Sendable {
    typealias Answer = Result<[SocketAddress], EventLoopError>
    typealias Waiter = @Sendable (Answer) -> Void

    /// The process-wide instance.
    static let shared = NameLookups { (host: String) throws(EventLoopError) in try addresses(of: host) }
    /// The maximum number of concurrent lookups. Each one blocks a thread.
    static let namesMax: Int = 256

    /// The maximum number of names whose last addresses are remembered.
    static let rememberedMax: Int = 2_048

    private let lookUp: @Sendable (String) throws(EventLoopError) -> [SocketAddress]
    /// The waiters for each pending name.
    private let waiting = Mutex<[String: [Waiter]]>([:])
    private let remembered = Mutex<[String: [SocketAddress]]>([:])

    init(_ lookUp: @escaping @Sendable (String) throws(EventLoopError) -> [SocketAddress]) {
        self.lookUp = lookUp
    }

    /// - Parameter waiter: Called once, on any thread. The addresses have no port yet.
    func find(_ host: String, _ waiter: @escaping Waiter) {
        enum Next { case wait, start, refuse }
        let next = waiting.withLock { waiting -> Next in
            if waiting[host] != nil {
                waiting[host]?.append(waiter)
                return .wait
            }
            guard waiting.count < Self.namesMax else { return .refuse }
            waiting[host] = [waiter]
            return .start
        }
        switch next {
        case .wait: break
        case .refuse:
            let reason: String = "lookups of \(Self.namesMax) other names are still pending"
            waiter(.failure(.nameNotResolved(host: host, reason: reason)))
        case .start:
            if let error = Lookup(host, self).start() { finish(host, .failure(error)) }
        }
    }

    /// Returns the result of the last successful lookup.
    func lastAddresses(of host: String) -> [SocketAddress]? { remembered.withLock { $0[host] } }

    /// Ignores a new name once `rememberedMax` names are remembered.
    func remember(_ addresses: [SocketAddress], of host: String) {
        remembered.withLock { remembered in
            let hasRoom: Bool = remembered[host] != nil || remembered.count < Self.rememberedMax
            if hasRoom { remembered[host] = addresses }
        }
    }

    fileprivate func run(_ host: String) {
        let answer = Result { () throws(EventLoopError) in try lookUp(host) }
        if case .success(let addresses) = answer { remember(addresses, of: host) }
        finish(host, answer)
    }

    private func finish(_ host: String, _ answer: Answer) {
        let waiters = waiting.withLock { $0.removeValue(forKey: host) } ?? []
        for waiter in waiters { waiter(answer) }
    }
}

/// The argument of a lookup thread.
private final class Lookup: Sendable {
    private let host: String
    private let lookups: NameLookups

    init(_ host: String, _ lookups: NameLookups) {
        self.host = host
        self.lookups = lookups
    }

    /// Returns nil if the thread has started.
    func start() -> EventLoopError? {
        let retained = unsafe Unmanaged.passRetained(self)  // +1, returned by the thread
        var attributes = pthread_attr_t()
        unsafe pthread_attr_init(&attributes)
        unsafe pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
        var thread = pthread_t()
        let status = unsafe pthread_create(
            &thread, &attributes,
            { argument in
                unsafe pthread_setname_np(pthread_self(), "name-lookup")
                let lookup = unsafe Unmanaged<Lookup>.fromOpaque(argument!).takeRetainedValue()
                lookup.lookups.run(lookup.host)
                return nil
            }, retained.toOpaque())
        unsafe pthread_attr_destroy(&attributes)
        guard status != 0 else { return nil }
        unsafe retained.release()
        return .system(operation: "start thread", target: "name-lookup", code: status)
    }
}

/// The longest name that DNS can represent, as text without a final period.
private let hostNameBytesMax: Int = 253

/// Asks the system resolver, and blocks until it responds.
private func addresses(of host: String) throws(EventLoopError) -> [SocketAddress] {
    guard !host.isEmpty, host.utf8.count <= hostNameBytesMax, !host.utf8.contains(0) else {
        throw .nameNotResolved(host: host, reason: "it is not a valid host name")
    }
    var hints = unsafe addrinfo()
    unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var head: UnsafeMutablePointer<addrinfo>?
    let status = unsafe getaddrinfo(host, nil, &hints, &head)
    guard status == 0 else {
        let reason = unsafe String(cString: gai_strerror(status))
        throw .nameNotResolved(host: host, reason: reason)
    }
    defer { unsafe freeaddrinfo(head) }
    var found: [SocketAddress] = []
    var next = unsafe head
    while let entry = unsafe next, found.count < EventLoop.resolvedAddressesMax {
        let raw = unsafe UnsafeRawBufferPointer(start: entry.pointee.ai_addr, count: Int(entry.pointee.ai_addrlen))
        if let address = unsafe SocketAddress(raw), !found.contains(address) { found.append(address) }
        unsafe next = entry.pointee.ai_next
    }
    guard !found.isEmpty else { throw .nameNotResolved(host: host, reason: "it has no IP address") }
    return found
}
