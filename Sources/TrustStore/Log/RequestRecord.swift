import JOSE
import Raft

/// The outcome of a request. It is stored so that a retry gets the same response.
struct RequestRecord: Sendable, Equatable {
    var requestID = RequestID(high: 0, low: 0)
    /// The index of the log entry that handled the request.
    var index = LogIndex.zero
    /// The name of the change's kind.
    var kind = ""
    var outcome = CommandOutcome.refused(CommandRefusal())
}

extension RequestRecord: Row {
    static let collection = StateCollection.requests
    var rowKey: String { RequestRowKey.text(index) }
    func put(into state: inout TrustState) { state.requests.insert(self) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("request_id", &requestID)
        visit("index", &index)
        visit("kind", &kind)
        visit("outcome", &outcome)
    }
}

extension CommandOutcome {
    /// The range of the outcome's `encodedJSON` in a stored request row. Nil if the row has another format.
    package static func range(inRow row: Span<UInt8>) -> Range<Int>? {
        var text = PlainRecordText()
        guard text.text(after: #"{"request_id":""#, row) != nil,
            text.number(after: #","index":"#, row) != nil,
            text.text(after: #","kind":""#, row) != nil,
            text.skip(#","outcome":"#, row),
            text.position < row.count
        else { return nil }
        // The outcome is the last field, so only the row's closing brace follows it.
        return text.position..<(row.count - 1)
    }
}
