import JOSE
import Raft

/// What became of a request, kept so that the same request sent again gets the same answer.
struct RequestRecord: Sendable, Equatable {
    var requestID = RequestID(high: 0, low: 0)
    /// The entry that answered it.
    var index = LogIndex.zero
    /// The name of the change.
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
    /// Where its `encodedJSON` lies in the stored row of a request; nil for a row of another form.
    package static func range(inRow row: Span<UInt8>) -> Range<Int>? {
        var text = PlainRecordText()
        guard text.text(after: #"{"request_id":""#, row) != nil, text.number(after: #","index":"#, row) != nil,
            text.text(after: #","kind":""#, row) != nil, text.skip(#","outcome":"#, row), text.position < row.count
        else { return nil }
        return text.position..<row.count - 1
    }
}
