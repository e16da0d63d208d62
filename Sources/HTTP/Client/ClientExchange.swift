internal import Crypto
internal import EventLoop
internal import HTTPTypes
internal import TLS

/// One request and its response on one connection. Confined to `loop`; it lives until `finish`.
final class ClientExchange {
    typealias Outcome = Result<ClientResponse, HTTPClientError>

    private let loop: EventLoop
    private let endpoint: HTTPEndpoint
    private let proxy: ForwardProxy?
    /// Reads the proxy's response to CONNECT, which has no body.
    private var tunnelParser: ResponseParser?
    private var race: ConnectionRace?
    private var request: [UInt8]
    /// Builds the request from the TLS channel binding, once the handshake is complete.
    private let bind: (@Sendable ([UInt8]) -> [UInt8]?)?
    private var channelBinding: [UInt8]?
    private var parser: ResponseParser
    private var transport: (any Transport)?
    private var peerCertificates: [Certificate] = []
    private var timer: LoopTimer?
    private var completion: ((Outcome) -> Void)?
    private var isFinished = false
    private var deadline = MonotonicInstant(nanoseconds: 0)
    /// Takes the content of a successful answer as it comes; false ends the exchange.
    private let receive: (@Sendable ([UInt8]) -> Bool)?
    /// With `receive`: how long nothing may come.
    private var silenceMax: Duration = .zero
    /// The request has begun to be sent.
    private var isSent = false

    /// For one address.
    static let connectTimeoutMax: Duration = .seconds(5)
    /// For all of them, and the handshake.
    static let reachTimeoutMax: Duration = .seconds(10)
    private var reachTimer: LoopTimer?

    init(
        _ request: [UInt8], method: HTTPRequest.Method, to endpoint: HTTPEndpoint, through proxy: ForwardProxy? = nil,
        limits: HTTPLimits, on loop: EventLoop,
        receive: (@Sendable ([UInt8]) -> Bool)? = nil, bind: (@Sendable ([UInt8]) -> [UInt8]?)? = nil
    ) {
        self.bind = bind
        self.proxy = proxy
        self.receive = receive
        self.loop = loop
        self.endpoint = endpoint
        self.request = request
        parser = ResponseParser(to: method, limits: limits)
    }

    func start(timeout: Duration, _ completion: @escaping (Outcome) -> Void) {
        // Cancelled before it began.
        guard !isFinished else { return completion(.failure(.connectionLost)) }
        self.completion = completion
        deadline = .now() + timeout
        silenceMax = timeout
        let timer = LoopTimer(on: loop)
        timer.schedule(after: timeout) { [self] in
            // Before the request began to be sent it cannot have been carried out.
            finish(.failure(isSent ? .timedOut : unreachable(.connectTimedOut(endpoint.hostField, after: timeout))))
        }
        self.timer = timer
        let reachTimer = LoopTimer(on: loop)
        reachTimer.schedule(after: min(timeout, Self.reachTimeoutMax)) { [self] in
            if !isSent { finish(.failure(unreachable(.connectTimedOut(endpoint.hostField, after: min(timeout, Self.reachTimeoutMax))))) }
        }
        self.reachTimer = reachTimer
        switch endpoint {
        case .unix(let path): connect(to: [.unix(path: path)])
        case .tls(let host, let port, _, _), .clear(let host, let port):
            guard let proxy else { return resolve(host, port) }
            guard let address = proxy.address else { return finish(.failure(proxy.failure(ForwardProxy.expectedForm))) }
            resolve(address.host, address.port)
        }
    }

    func finish(_ outcome: Outcome) {
        guard !isFinished else { return }
        isFinished = true
        timer?.cancel()
        timer = nil
        reachTimer?.cancel()
        reachTimer = nil
        race?.cancel()
        race = nil
        transport?.close()
        transport = nil
        let report = completion
        completion = nil
        report?(outcome)
    }

    // MARK: Getting connected

    private func resolve(_ host: String, _ port: UInt16) {
        if let address = SocketAddress(HostPort(host: host, port: port)) { return connect(to: [address]) }
        // RFC 6761 §6.3: this name is this machine, whatever a name server says.
        if host == "localhost" { return connect(to: [.loopback(port: port), .ipv6(IPv6Host(high: 0, low: 1), port: port)]) }
        let bound = LoopBound(confined: self, on: loop)
        Task(executorPreference: loop) {
            let resolved: Result<[SocketAddress], EventLoopError>
            do {
                resolved = .success(try await bound.loop.resolve(host: host, port: port))
            } catch {
                resolved = .failure(error as? EventLoopError ?? .nameNotResolved(host: host, reason: "unknown"))
            }
            bound.loop.execute {
                switch resolved {
                case .success(let addresses): bound.value.connect(to: addresses)
                case .failure(let reason): bound.value.finish(.failure(bound.value.unreachable(reason)))
                }
            }
        }
    }

    private func unreachable(_ error: EventLoopError) -> HTTPClientError {
        proxy?.failure(error.description) ?? .unreachable(error)
    }

    private func connect(to addresses: [SocketAddress]) {
        guard !isFinished else { return }
        guard !addresses.isEmpty else {
            return finish(.failure(.unreachable(.nameNotResolved(host: endpoint.hostField, reason: "the name has no address"))))
        }
        // One that is switched off must not use up the time of those that are not.
        let timeLeft = min(deadline - .now(), Self.connectTimeoutMax)
        race = ConnectionRace(addresses, on: loop, timeout: timeLeft) { [self] result in
            switch (result, proxy, endpoint) {
            case (.success(let stream), let proxy?, .tls(let host, let port, _, _)):
                openTunnel(on: stream, proxy.connectRequest(host: host, port: port), proxy)
            case (.success(let stream), _, _): connected(stream)
            case (.failure(let error), _, _): finish(.failure(unreachable(error)))
            }
        }
    }

    private func openTunnel(on stream: ByteStream, _ connectRequest: [UInt8], _ proxy: ForwardProxy) {
        transport = stream
        tunnelParser = ResponseParser(to: .head, limits: HTTPLimits())
        stream.onBytes = { [self, unowned stream] input in tunnelReceived(input, on: stream, proxy) }
        stream.onClose = { [self] _ in finish(.failure(proxy.failure("the proxy closed the connection"))) }
        stream.write(connectRequest)
        stream.resumeReading()
    }

    private func tunnelReceived(_ input: borrowing Span<UInt8>, on stream: ByteStream, _ proxy: ForwardProxy) {
        var offset = 0
        guard let progress = tunnelParser?.advance(input, from: &offset), progress != .needsMore else { return }
        if progress == .complete, let status = tunnelParser?.status, status.kind != .successful {
            return finish(.failure(proxy.failure(status: status.code)))
        }
        if case .failed(let error) = progress {
            return finish(.failure(proxy.failure("the proxy's response is not valid HTTP: \(error.responseDescription)")))
        }
        // A TLS server sends nothing before the client does.
        guard offset == input.count else {
            return finish(.failure(proxy.failure("the proxy's response is not valid HTTP: data follows the response to CONNECT")))
        }
        connected(stream)
    }

    private func connected(_ stream: ByteStream) {
        guard !isFinished else { return stream.close() }
        guard case .tls(let host, let port, let context, let serverName) = endpoint else { return exchange(on: stream) }
        // RFC 6066 §3: an address is no server name.
        let isAddress = SocketAddress(HostPort(host: host, port: port)) != nil
        do throws(TLSError) {
            try handshake(TLSStream(over: stream, context: context, serverName: serverName ?? (isAddress ? nil : host)))
        } catch {
            stream.close()
            finish(.failure(.tls(error)))
        }
    }

    private func handshake(_ stream: TLSStream) {
        transport = stream
        stream.onHandshake = { [self, unowned stream] result in
            switch result {
            case .failure(let error): finish(.failure(.tls(error)))
            case .success:
                peerCertificates = stream.peerCertificates
                if bind != nil { channelBinding = stream.channelBinding }
                exchange(on: stream)
            }
        }
        stream.onClose = { [self] error in
            finish(.failure((error as? TLSError).map { .tls($0) } ?? .connectionLost))
        }
        stream.start()
    }

    // MARK: Request and response

    private func exchange(on transport: any Transport) {
        self.transport = transport
        if let bind {
            guard let bound = channelBinding.flatMap(bind) else { return finish(.failure(.invalidRequest)) }
            request = bound
        }
        isSent = true
        transport.onBytes = { [self] input in received(input) }
        transport.onEnd = { [self] in settle(parser.finish()) }
        transport.onClose = { [self] _ in finish(.failure(.connectionLost)) }
        transport.writeQueueBytesMax = max(transport.writeQueueBytesMax, request.count)
        transport.write(request)
        transport.resumeReading()
    }

    private func received(_ input: borrowing Span<UInt8>) {
        guard !isFinished else { return }
        var offset = 0
        let progress = parser.advance(input, from: &offset)
        guard passOn() else { return finish(.failure(.connectionLost)) }
        settle(progress)
    }

    /// False when whoever takes the content wants no more of it.
    private func passOn() -> Bool {
        guard let receive else { return true }
        guard parser.status.kind == .successful else { return parser.body.count <= Self.refusalBytesMax }
        let piece = parser.takeBody()
        guard !piece.isEmpty else { return true }
        timer?.schedule(after: silenceMax) { [self] in finish(.failure(.timedOut)) }
        return receive(piece)
    }

    /// Of an answer other than the content that was asked for.
    private static let refusalBytesMax = 1 << 20

    private func settle(_ progress: ResponseParser.Progress) {
        switch progress {
        case .needsMore:
            return
        case .failed(.unexpectedEnd):
            finish(.failure(.connectionLost))
        case .failed(let error):
            finish(.failure(.malformedResponse(error)))
        case .complete:
            if let proxy, parser.status == .proxyAuthenticationRequired { return finish(.failure(proxy.failure(status: parser.status.code))) }
            finish(.success(ClientResponse(
                status: parser.status, fields: parser.fields, body: parser.body, peerCertificates: peerCertificates,
                channelBinding: channelBinding)))
        }
    }
}
