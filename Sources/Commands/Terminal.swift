package import Crypto
import FoundationEssentials
internal import Glibc
import Health
import Notation
import Synchronization

/// What a command learns from the process around it and how it speaks to it: the main file here that
/// touches C. Everything is read once, at the start of a command, never inside a rule.
package enum Terminal {
    // MARK: Output

    package static func out(_ text: String) { _ = isPutOut(text) }

    /// For a command that would go on for ever: it ends when its output leads nowhere.
    package static func outOrEnd(_ text: String) {
        if !isPutOut(text) { exit(statusOfOutput) }
    }

    private static let hasLostOutput = Atomic(false)

    /// A script must not take an empty file for its token. A reader that has left (`| head`) has what it wanted.
    package static var statusOfOutput: ExitStatus { hasLostOutput.load(ordering: .relaxed) ? .refused : .done }

    private static let hasWrittenOutput = Atomic(false)

    static var hasOutput: Bool { hasWrittenOutput.load(ordering: .relaxed) }

    /// For a command that writes to standard output without `out`.
    package static func noteOutput() { hasWrittenOutput.store(true, ordering: .relaxed) }

    private static func isPutOut(_ text: String) -> Bool {
        noteOutput()
        guard let code = write(text + "\n", to: STDOUT_FILENO) else { return true }
        if code != EPIPE, !hasLostOutput.exchange(true, ordering: .relaxed) {
            error("Error: cannot write to standard output (\(unsafe String(cString: strerror(code)))); the command took effect, but its output was lost")
        }
        return false
    }

    private struct ErrorRoute {
        var format: @Sendable (String, _ isFailure: Bool) -> String? = { _, _ in nil }
        var queue: @Sendable (String) -> Bool = { _ in false }
    }

    private static let errorRoute = Mutex(ErrorRoute())

    /// Lets a member write its messages as JSON lines, and without waiting for the reader of standard error.
    ///
    /// - Parameters:
    ///   - format: returns nil to keep the plain text.
    ///   - queue: returns false if the line must be written directly.
    package static func routeErrors(formatting format: @escaping @Sendable (String, _ isFailure: Bool) -> String?, queueing queue: @escaping @Sendable (String) -> Bool) {
        errorRoute.withLock { $0 = ErrorRoute(format: format, queue: queue) }
    }

    package static func error(_ text: String) { errorLine(errorRoute.withLock({ $0.format })(text, false) ?? text) }

    /// Reports why the command failed.
    package static func failure(_ text: String) {
        let message = printableLines(text)
        errorLine(errorRoute.withLock({ $0.format })(message, true) ?? "\(errorStyle.paint("Error:", .red)) \(message)")
    }

    /// Many messages repeat an argument or a line of a file.
    package static func printableLines(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { Table.printable(String($0)) }.joined(separator: "\n")
    }

    private static func errorLine(_ message: String) {
        let text = SuggestedCommands.completed(in: message)
        if !errorRoute.withLock({ $0.queue })(text) { writeError(text + "\n") }
    }

    package static func writeError(_ text: String) { write(text, to: STDERR_FILENO) }

    /// In place of what stood on the line before; an empty text clears it.
    static func errorInPlace(_ text: String) { write("\r\u{1B}[K" + text, to: STDERR_FILENO) }

    /// - Returns: the kernel's reason, when bytes are lost.
    @discardableResult package static func write(_ text: String, to descriptor: Int32) -> Int32? {
        var rest = Array(text.utf8)[...]
        while !rest.isEmpty {
            let written = unsafe rest.withUnsafeBytes { unsafe Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if written < 0 && errno == EINTR { continue }
            if written < 0 && errno == EAGAIN {
                // Another program that has the same terminal or pipe made it so that nobody waits.
                var wanted = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                unsafe poll(&wanted, 1, -1)
                continue
            }
            guard written > 0 else { return errno }
            rest = rest.dropFirst(written)
        }
        return nil
    }

    /// At once: what libraries would do at the end of the process (OpenSSL frees what it holds) is not done, because threads
    /// of this one still run and use them.
    package static func exit(_ status: ExitStatus) -> Never {
        fflush(nil)
        Glibc._exit(status.rawValue)
    }

    /// The kernel spares the first process of a container those signals that would end another one by their usual effect. This
    /// gives SIGTERM and SIGINT that effect there, until somebody watches for them; afterwards it is to be called again.
    package static func endOnSignalsAsFirstProcess() {
        guard getpid() == 1 else { return }
        // The code is what a shell says of a process that a signal ended.
        for number in [SIGTERM, SIGINT] { _ = signal(number) { Glibc._exit(128 + $0) } }
    }

    // MARK: Browsers

    /// Whether there is one that a person at this terminal sees.
    static var hasBrowser: Bool {
        environment("BROWSER") != nil || environment("DISPLAY") != nil || environment("WAYLAND_DISPLAY") != nil
    }

    /// What it says goes nowhere. False when none could be started.
    static func openBrowser(_ url: String) -> Bool {
        guard hasBrowser else { return false }
        // A list, of which the first is preferred.
        let program = environment("BROWSER").flatMap { $0.split(separator: ":").first.map(String.init) } ?? "xdg-open"
        let name: String = ShellWord.quoted(program)
        let command: String = "command -v \(name) >/dev/null && { \(name) \(ShellWord.quoted(url)) </dev/null >/dev/null 2>&1 & }"
        return ShellCommand.run(command) == .succeeded
    }

    // MARK: Surroundings

    package static func environment(_ name: String) -> String? {
        guard let value = unsafe getenv(name) else { return nil }
        let text = unsafe String(cString: value)
        return text.isEmpty ? nil : text
    }

    /// `environment` returns nil for such a variable too.
    package static func isSetButEmpty(_ name: String) -> Bool {
        environment(name) == nil && (unsafe getenv(name) != nil)
    }

    package static var userID: UInt32 { geteuid() }

    /// CLOCK_MONOTONIC, as systemd counts.
    package static var monotonicMicroseconds: UInt64 {
        var time = timespec()
        unsafe clock_gettime(CLOCK_MONOTONIC, &time)
        return UInt64(clamping: time.tv_sec) * 1_000_000 + UInt64(clamping: time.tv_nsec) / 1_000
    }

    package static var workingDirectory: String { FileManager.default.currentDirectoryPath }

    package static var hostName: String {
        var buffer = [CChar](repeating: 0, count: 256)
        guard unsafe gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
        let name = String(decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        return name.isEmpty ? "localhost" : name
    }

    /// The number of CPUs that this process can use.
    package static var coreCount: Int {
        ProcessLimits.current.cpuCount(online: sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    }

    static var outputStyle: TextStyle { TextStyle(isTerminal: isatty(STDOUT_FILENO) == 1, environment: environment) }

    static var errorStyle: TextStyle { TextStyle(isTerminal: isErrorTerminal, environment: environment) }

    /// Columns of the terminal; nil for a file, a pipe, and a terminal that does not say.
    static var outputWidth: Int? {
        var size = winsize()
        guard isOutputTerminal, unsafe ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 else { return nil }
        return Int(size.ws_col)
    }

    package static var isInputTerminal: Bool { isatty(STDIN_FILENO) == 1 }

    package static var isOutputTerminal: Bool { isatty(STDOUT_FILENO) == 1 }

    package static var isErrorTerminal: Bool { isatty(STDERR_FILENO) == 1 }

    package static var isInteractive: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 }

    /// After a command has read its data from standard input, lets it prompt on the terminal that shows its messages.
    static func switchInputToTerminal() {
        guard !isInputTerminal, isErrorTerminal else { return }
        let descriptor: Int32 = unsafe open("/dev/tty", O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        // A background job would be stopped when it reads.
        if tcgetpgrp(descriptor) == getpgrp() { dup2(descriptor, STDIN_FILENO) }
        close(descriptor)
    }

    /// All of standard input.
    package static func readInput(bytesMax: Int) throws(CommandFailure) -> [UInt8] {
        try StandardInput.claimForData()
        var input: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = unsafe chunk.withUnsafeMutableBytes { unsafe Glibc.read(STDIN_FILENO, $0.baseAddress, $0.count) }
            if count < 0 && errno == EINTR { continue }
            guard count >= 0 else { throw .usage("cannot read standard input") }
            if count == 0 { return input }
            input += chunk.prefix(count)
            guard input.count <= bytesMax else { throw .usage("standard input is larger than the limit of \(bytesMax) bytes") }
        }
    }

    static let lineBytesMax = 256 << 10

    /// One line of standard input with its line break, or nil at the end of input.
    static func inputLine() throws(CommandFailure) -> String? {
        var line: [UInt8] = []
        while line.last != UInt8(ascii: "\n") {
            errno = 0
            let byte = getchar()
            if byte == EOF && errno == EINTR { continue }
            if byte == EOF { break }
            guard line.count < lineBytesMax else { throw .usage("a line of standard input is longer than \(lineBytesMax) bytes") }
            line.append(UInt8(truncatingIfNeeded: byte))
        }
        return line.isEmpty ? nil : String(decoding: line, as: UTF8.self)
    }

    /// A line without its line break. A line that is too long counts as the end of input.
    private static func typedLine() -> String? {
        guard var line = try? inputLine() else { return nil }
        if line.last == "\n" || line.last == "\r\n" { line.removeLast() }
        return line
    }

    /// What must be asked about needs somebody to answer, or `--yes`.
    package static func requireConfirmable(yes: Bool) throws(CommandFailure) {
        guard yes || isInteractive else { throw .usage("this command needs confirmation, but there is no terminal to prompt on; pass --yes") }
    }

    /// Only the whole word means yes.
    package static func ask(_ question: String) -> Bool { answer("\(question) yes/no: ") == "yes" }

    /// One line; nil at the end of input.
    package static func answer(_ prompt: String) -> String? {
        write(prompt, to: STDERR_FILENO)
        return typedLine()
    }

    private static let endingSignals = [SIGHUP, SIGINT, SIGQUIT, SIGTERM]
    /// How the terminal was before it stopped to show what is typed. Safe to share: written before the handler below is in place,
    /// and never freed; the handler only reads.
    private nonisolated(unsafe) static let shown = UnsafeMutablePointer<termios>.allocate(capacity: 1)

    /// Whoever gives up at a prompt gets his terminal back. Only what POSIX allows in a signal handler; then the signal does what it
    /// would have done.
    private static let showAgain: @convention(c) (Int32) -> Void = { number in
        unsafe tcsetattr(STDIN_FILENO, TCSANOW, Terminal.shown)
        _ = signal(number, SIG_DFL)
        raise(number)
    }

    /// Asks on standard error and reads one line that is not shown; nil at the end of input.
    ///
    /// - Parameter isPasted: what a mail or a terminal has wrapped comes in several lines, all at once.
    package static func readSecret(prompt: String, isPasted: Bool = false) -> SecretBytes? {
        var before = termios()
        guard unsafe tcgetattr(STDIN_FILENO, &before) == 0 else { return nil }
        var silent = before
        silent.c_lflag &= ~tcflag_t(ECHO)
        unsafe shown.pointee = before
        let former = endingSignals.map { signal($0, showAgain) }
        unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent)
        defer {
            unsafe tcsetattr(STDIN_FILENO, TCSAFLUSH, &before)
            for (number, handler) in zip(endingSignals, former) { _ = signal(number, handler) }
            write("\n", to: STDERR_FILENO)
        }
        write(prompt, to: STDERR_FILENO)
        guard var text = typedLine() else { return nil }
        while isPasted, !text.isEmpty, text.utf8.count <= lineBytesMax, hasInput(within: pastedLinesMilliseconds), let line = typedLine() { text += line }
        return SecretBytes(Array(text.utf8))
    }

    private static let pastedLinesMilliseconds: Int32 = 100

    private static func hasInput(within milliseconds: Int32) -> Bool {
        var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        return unsafe poll(&input, 1, milliseconds) > 0
    }

    /// Asks on standard error and reads one line; empty at the end of input.
    package static func readAnswer(prompt: String) -> String {
        write(prompt, to: STDERR_FILENO)
        return typedLine() ?? ""
    }

    /// The user a file or folder belongs to; nil when there is none. Of a link, whom it leads to.
    package static func owner(of path: String) -> UInt32? {
        var information = stat()
        guard unsafe stat(path, &information) == 0 else { return nil }
        return information.st_uid
    }

    /// Makes this process's user the owner of a directory, without its contents. Returns false on failure.
    package static func takeOwnership(of path: String) -> Bool { unsafe chown(path, geteuid(), gid_t.max) == 0 }

    package static func isWritable(_ path: String) -> Bool { unsafe access(path, W_OK) == 0 }

    /// As `sudo -u` takes it.
    package static func userName(of id: UInt32) -> String {
        guard let entry = unsafe getpwuid(id), let name = unsafe entry.pointee.pw_name else { return "#\(id)" }
        return unsafe String(cString: name)
    }

    /// Asks whether to go on; returns only when the answer was yes. Without a terminal nobody can be asked.
    /// - Parameter unasked: the option that says yes beforehand.
    static func confirm(_ question: String, unasked: String = "--yes") throws(CommandFailure) {
        guard isInteractive else { throw .usage("\(question) There is no terminal to prompt on; confirm with \(unasked)") }
        write("\(question) [y/N] ", to: STDERR_FILENO)
        let answer = typedLine()?.lowercased() ?? ""
        guard answer == "y" || answer == "yes" else { throw .refused("cancelled; nothing was changed") }
    }

    // MARK: Files that hold secrets until they are whole

    private static let fleetingMax = 16
    /// C strings, which a signal handler may read at any moment. Safe to share: a place is written once, in one store of a
    /// pointer, by the one task of a command that removes files on signals, and is never freed; the handler only reads.
    private nonisolated(unsafe) static let fleeting: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?> = {
        let places = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>.allocate(capacity: fleetingMax)
        unsafe places.initialize(repeating: nil, count: fleetingMax)
        return unsafe places
    }()

    /// A file, or a folder that is empty by then, that goes when a signal ends the command. To be called before it is made, in
    /// the order in which they are to go. A name that is gone by then does no harm, so none is ever taken back: give names that
    /// nobody else can have.
    package static func removeOnSignal(_ paths: [String]) {
        for path in paths {
            for place in 0..<fleetingMax where unsafe fleeting[place] == nil {
                unsafe fleeting[place] = strdup(path)
                break
            }
        }
        for number in [SIGHUP, SIGINT, SIGTERM] {
            let former = signal(number, removeFleeting)
            let wasIgnored = unsafe unsafeBitCast(former, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
            // Started under nohup, for one.
            if wasIgnored { _ = signal(number, SIG_IGN) }
        }
    }

    /// Only what POSIX allows in a signal handler (`signal-safety(7)`); then the signal does what it would have done.
    private static let removeFleeting: @convention(c) (Int32) -> Void = { number in
        for place in 0..<Terminal.fleetingMax {
            guard let path = unsafe Terminal.fleeting[place] else { break }
            if unsafe unlink(path) != 0 { unsafe rmdir(path) }
        }
        _ = signal(number, SIG_DFL)
        raise(number)
    }
}
