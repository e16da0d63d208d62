internal import CUV
internal import Glibc

/// How a ``StreamListener`` listens.
package struct ListenOptions: Sendable {
    /// Connections the kernel completes before we accept them.
    package var backlog: Int32 = 1024
    /// Lets several listeners of this user share a TCP port; the kernel spreads connections over
    /// them. Another process would share it too, silently: the first begins without (``StreamListener/admitSharers()``).
    package var sharesPort = false
    /// Permissions of a Unix socket's file.
    package var unixMode: UInt32 = 0o600

    package init(backlog: Int32 = 1024, sharesPort: Bool = false, unixMode: UInt32 = 0o600) {
        self.backlog = backlog
        self.sharesPort = sharesPort
        self.unixMode = unixMode
    }
}

/// Accepts connections on one loop. It lives until closed, whether or not anybody holds it.
///
/// libuv only says when there is one. Its own way of accepting (`uv_listen`, 1.44) tries again at once and for ever when
/// descriptors have run out, and the loop does nothing else any more.
package final class StreamListener: LoopHandle {
    /// Where it listens: with the real port when 0 was asked for.
    package let localAddress: SocketAddress
    /// A connection could not be accepted, for example because descriptors ran out. It waits in the kernel and is tried again
    /// after ``acceptPause``; this is called each time.
    package var onAcceptFailure: ((EventLoopError) -> Void)?
    private var onAccept: ((ByteStream) -> Void)?
    /// Closed with the handle.
    private let socket: Socket
    private var pause: LoopTimer?

    package static let acceptPause: Duration = .milliseconds(100)
    /// The loop serves its open connections after it has accepted this many.
    private static let acceptsPerTurnMax = 64

    /// Binds and listens. `onAccept` is called on the loop with each stream, open and paused; a
    /// stream that it does not keep or close stays open without anybody to serve it.
    package static func listen(
        on address: SocketAddress, loop: EventLoop, options: ListenOptions = ListenOptions(),
        onAccept: @escaping (ByteStream) -> Void
    ) throws(EventLoopError) -> StreamListener {
        let socket = try Socket(listeningOn: address, options)
        let listener: StreamListener
        do throws(EventLoopError) {
            listener = try StreamListener(socket, address, on: loop, onAccept)
        } catch {
            socket.close()
            throw error
        }
        listener.startAccepting()
        return listener
    }

    private init(
        _ socket: Socket, _ address: SocketAddress, on loop: EventLoop, _ onAccept: @escaping (ByteStream) -> Void
    ) throws(EventLoopError) {
        self.socket = socket
        localAddress = (socket.file == nil ? SocketAddress.ofSelf(socket.descriptor) : nil) ?? address
        self.onAccept = onAccept
        super.init(on: loop, kind: UV_POLL)
        let status = unsafe uv_poll_init(loop.uv, raw.assumingMemoryBound(to: uv_poll_t.self), socket.descriptor)
        guard status == 0 else {
            discardHandle()
            throw .from(status: status, operation: "listen on", target: address.description)
        }
        adoptHandle()
    }

    private func startAccepting() {
        unsafe uv_poll_start(raw.assumingMemoryBound(to: uv_poll_t.self), Int32(UV_READABLE.rawValue)) { handle, status, _ in
            let listener = unsafe Unmanaged<StreamListener>.fromOpaque(handle!.pointee.data).takeUnretainedValue()
            if status == 0 { listener.connectionsArrived() } else { listener.acceptFailed(status) }
        }
    }

    private func connectionsArrived() {
        for _ in 0..<Self.acceptsPerTurnMax {
            // It may have been closed by who got the last one.
            guard !isClosing, let onAccept else { return }
            let descriptor = accept4(socket.descriptor, nil, nil, Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue))
            if descriptor < 0 {
                switch errno {
                case EAGAIN: return
                // The next one may be fine.
                case EINTR, ECONNABORTED: continue
                case let code: return acceptFailed(-code)
                }
            }
            // One that cannot be taken over is closed, as any other that breaks.
            if let stream = try? ByteStream.adopt(descriptor, socket.file == nil ? .tcp : .pipe, on: loop) { onAccept(stream) }
        }
    }

    private func acceptFailed(_ status: Int32) {
        unsafe uv_poll_stop(raw.assumingMemoryBound(to: uv_poll_t.self))
        let timer = pause ?? LoopTimer(on: loop)
        pause = timer
        timer.schedule(after: Self.acceptPause) { [weak self] in
            guard let self, !isClosing else { return }
            startAccepting()
        }
        onAcceptFailure?(.from(status: status, operation: "accept connections", target: localAddress.description))
    }

    /// Lets listeners with `sharesPort` join one that has taken its port without. Whoever begins without is still refused.
    package func admitSharers() {
        loop.preconditionOnLoop()
        // Those who try to join learn of a failure.
        if !isClosing { _ = socket.set(SOL_SOCKET, SO_REUSEPORT, 1) }
    }

    /// Stops accepting; a Unix socket's file goes with it. Accepted streams live on.
    package func close() {
        guard !isClosing else { return }
        onAccept = nil
        onAcceptFailure = nil
        pause = nil
        // First, so that libuv no longer looks at a number that may soon mean another file.
        closeHandle()
        socket.close()
    }

    override func loopWillEnd() {
        close()
    }
}

/// A listening socket, and for a Unix one the file that names it.
private struct Socket {
    let descriptor: Int32
    let file: UnixSocketFile?

    init(listeningOn address: SocketAddress, _ options: ListenOptions) throws(EventLoopError) {
        if case .unix(let path) = address {
            let file = try UnixSocketFile.bind(path, mode: options.unixMode)
            self.file = file
            descriptor = file.descriptor
        } else {
            file = nil
            descriptor = Glibc.socket(address.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        }
        guard descriptor >= 0, file != nil || bind(to: address, options), Glibc.listen(descriptor, options.backlog) == 0 else {
            let code = errno
            close()
            throw .from(status: -code, operation: "listen on", target: address.description)
        }
    }

    private func bind(to address: SocketAddress, _ options: ListenOptions) -> Bool {
        // A port that was in use a moment ago may have connections that are still ending.
        guard set(SOL_SOCKET, SO_REUSEADDR, 1), !options.sharesPort || set(SOL_SOCKET, SO_REUSEPORT, 1) else { return false }
        // `[::]` is for IPv4 too, whatever the system's default.
        if case .ipv6 = address, !set(Int32(IPPROTO_IPV6), IPV6_V6ONLY, 0) { return false }
        return unsafe address.withSockaddr { unsafe Glibc.bind(descriptor, $0, $1) } == 0
    }

    func set(_ level: Int32, _ option: Int32, _ value: Int32) -> Bool {
        var value = value
        return unsafe setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size)) == 0
    }

    func close() {
        file?.remove()
        guard descriptor >= 0 else { return }
        // A child between fork and exec holds a copy, which would go on listening.
        _ = shutdown(descriptor, Int32(SHUT_RDWR))
        _ = Glibc.close(descriptor)
    }
}
