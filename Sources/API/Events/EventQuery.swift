import Bodies
import HTTP
import HTTPTypes
import Raft

/// What `GET /1.0/events` was asked for.
struct EventQuery: Sendable {
    /// Types of Incus that nothing here has; a client may wait for them.
    private static let silentTypes: Set = ["operation", "network-acl"]

    /// Nil: whatever the caller may see.
    let types: Set<EventType>?
    /// The index of the last entry that was seen; nil to begin with the next.
    let after: LogIndex?

    init(_ query: QueryParameters, _ head: HTTPHead) throws(Problem) {
        types = try query.value("type").map { (text) throws(Problem) in
            var types: Set<EventType> = []
            for name in text.split(separator: ",", omittingEmptySubsequences: false).map(String.init) {
                if let type = EventType(rawValue: name) { types.insert(type) } else if !Self.silentTypes.contains(name) {
                    throw .badRequest(
                        "query parameter type must be a comma-separated list of \(EventType.allCases.map(\.rawValue).joined(separator: ", "))")
                }
            }
            return types
        }
        // A browser that connects again sends the same URL, with what it saw last in the header.
        let seen = head.values(of: .lastEventID)
        guard seen.count <= 1 else { throw .badRequest("header Last-Event-ID is given more than once") }
        if let text = seen.first, !text.isEmpty {
            after = try Self.index(text, "header Last-Event-ID")
        } else {
            after = try query.value("after").map { (text) throws(Problem) in try Self.index(text, "query parameter after") }
        }
    }

    private static func index(_ text: String, _ what: String) throws(Problem) -> LogIndex {
        guard let index = UInt64(text), text.utf8.first != UInt8(ascii: "+"), index < LogIndex.max.rawValue else {
            throw .badRequest("\(what) must be a log index (a non-negative integer)")
        }
        return LogIndex(index)
    }
}

extension HTTPField.Name {
    static let lastEventID = Self("Last-Event-ID")!
}

extension EndpointDocument.Parameter {
    static let events = [
        Self(name: "type", summary: "Comma-separated event types: lifecycle, logging, cluster, usage. Default: all types that the caller may see, except usage. usage requires the same access as lifecycle. logging requires the admin scope, and lifecycle requires the admin scope or a role that allows audit."),
        Self(name: "after", schema: .integer, summary: "Index of the last entry already received. Later entries are replayed from the audit log first. The Last-Event-ID header has the same effect. Default: only new events."),
    ]
}
