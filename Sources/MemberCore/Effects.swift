import Raft

/// The buffer to which the owners append their effects.
struct Effects {
    private(set) var list: [Effect] = []

    mutating func append(_ effect: Effect) { list.append(effect) }

    mutating func send(_ frame: PeerFrame, to peer: MemberID) { append(.send(frame, to: peer)) }

    mutating func answer(_ call: CallID, _ result: CallResult) { append(.answer(call, result)) }

    mutating func fail(_ call: CallID, _ error: ProposeError) { answer(call, .failed(error)) }

    /// Replaces the contents of `buffer` with the effects, and reuses its storage for the next ones.
    mutating func move(into buffer: inout [Effect]) {
        buffer.removeAll(keepingCapacity: true)
        swap(&list, &buffer)
    }

    mutating func logDebug(_ message: String, _ metadata: [String: String] = [:]) { log(.debug, message, metadata) }

    mutating func logNotice(_ message: String, _ metadata: [String: String] = [:]) { log(.notice, message, metadata) }

    mutating func logWarning(_ message: String, _ metadata: [String: String] = [:]) { log(.warning, message, metadata) }

    mutating func logError(_ message: String, _ metadata: [String: String] = [:]) { log(.error, message, metadata) }

    mutating func logCritical(_ message: String, _ metadata: [String: String] = [:]) {
        log(.critical, message, metadata)
    }

    private mutating func log(_ level: LogLine.Level, _ message: String, _ metadata: [String: String]) {
        append(.log(LogLine(level: level, message: message, metadata: metadata)))
    }
}
