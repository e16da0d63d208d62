/// Parses a stored revocation in exactly the form that `RevocationRecord` writes: fields in a fixed order, without
/// whitespace or escapes.
///
/// It creates no JSON values, because a member may have to read a million rows at startup. It accepts a subset of JSON,
/// so a row that it rejects may still be valid. For an accepted row, `JSON` and `RevocationRecord` read the same
/// values, which a test checks.
struct RevocationRow {
    /// The ranges of the strings in the row. The strings are ASCII without escapes, so they need no decoding.
    let tokenID: Range<Int>
    let reason: Range<Int>?
    let createdBy: Range<Int>
    let expiresAt: Int64?
    let createdAt: Int64
    let index: Int64
    let ordinal: UInt16
    /// The bytes between the ID and the ordinal. They are the same in the rows of tokens that were revoked in one
    /// batch.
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
        guard let ordinal = Self.readOrdinalAndEnd(&text, row) else { return nil }
        self.ordinal = ordinal
    }

    /// The ordinal of a row. Returns nil unless the row has this token ID and the same `shared` bytes as another row.
    ///
    /// - Parameter tokenID: The ID in base64url.
    static func ordinal(of row: Span<UInt8>, tokenID: Span<UInt8>, shared: Span<UInt8>) -> UInt16? {
        var text = PlainRecordText()
        guard text.skip(#"{"token_id":""#, row), text.skip(tokenID, row), text.skip(shared, row) else { return nil }
        return readOrdinalAndEnd(&text, row)
    }

    /// Reads the rest of the row. An ordinal of zero is omitted there. Returns nil if anything else follows.
    private static func readOrdinalAndEnd(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> UInt16? {
        var ordinal: UInt16 = 0
        if text.skip(#","ordinal":"#, row) {
            guard let number = text.number(row).flatMap(UInt16.init(exactly:)), number > 0 else { return nil }
            ordinal = number
        }
        guard text.skip("}", row), text.position == row.count else { return nil }
        return ordinal
    }
}
