/// A stored revocation as `RevocationRecord` writes it: its members in their one order, without a space or an escape.
///
/// Read without making a value of each member, since a member that starts has a million of them to read. Not another grammar:
/// whatever this takes is JSON, and `JSON` and `RevocationRecord` read the same from it (a test compares them); what it does not take
/// may be JSON all the same.
struct RevocationRow {
    /// Where the texts lie in the row. They are ASCII and have no escapes, so they are the texts themselves.
    let tokenID: Range<Int>
    let reason: Range<Int>?
    let createdBy: Range<Int>
    let expiresAt: Int64?
    let createdAt, index: Int64
    let ordinal: UInt16

    init?(_ row: Span<UInt8>) {
        var text = PlainRecordText()
        guard let tokenID = text.text(after: #"{"token_id":""#, row) else { return nil }
        self.tokenID = tokenID
        if text.skip(#","reason":""#, row) {
            guard let reason = text.text(row) else { return nil }
            self.reason = reason
        } else {
            reason = nil
        }
        if text.skip(#","expires_at":"#, row) {
            guard let time = text.number(row) else { return nil }
            expiresAt = time
        } else {
            expiresAt = nil
        }
        guard let createdAt = text.number(after: #","created_at":"#, row),
            let createdBy = text.text(after: #","created_by":""#, row),
            let index = text.number(after: #","index":"#, row)
        else { return nil }
        self.createdAt = createdAt
        self.createdBy = createdBy
        self.index = index
        if text.skip(#","ordinal":"#, row) {
            guard let number = text.number(row), let ordinal = UInt16(exactly: number), ordinal > 0 else { return nil }
            self.ordinal = ordinal
        } else {
            ordinal = 0
        }
        guard text.skip("}", row), text.position == row.count else { return nil }
    }
}
