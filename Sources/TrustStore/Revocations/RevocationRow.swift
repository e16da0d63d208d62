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
    /// All between id and ordinal: the same in the rows of a list that was revoked at once.
    let shared: Range<Int>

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
        shared = tokenID.upperBound..<text.position
        guard let ordinal = Self.ordinal(endingAfter: &text, row) else { return nil }
        self.ordinal = ordinal
    }

    /// Nil unless the row is of that id and has the `shared` bytes of another.
    ///
    /// - Parameter tokenID: base64url.
    static func ordinal(of row: Span<UInt8>, tokenID: Span<UInt8>, shared: Span<UInt8>) -> UInt16? {
        var text = PlainRecordText()
        guard text.skip(#"{"token_id":""#, row), text.skip(tokenID, row), text.skip(shared, row) else { return nil }
        return ordinal(endingAfter: &text, row)
    }

    private static func ordinal(endingAfter text: inout PlainRecordText, _ row: Span<UInt8>) -> UInt16? {
        var ordinal: UInt16 = 0
        if text.skip(#","ordinal":"#, row) {
            guard let number = text.number(row).flatMap(UInt16.init(exactly:)), number > 0 else { return nil }
            ordinal = number
        }
        return text.skip("}", row) && text.position == row.count ? ordinal : nil
    }
}
