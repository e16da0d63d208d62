import Notation
import Raft

/// Parses the usual row of an API key without creating JSON values, as `RevocationRow` does for a revocation.
/// A row that it rejects may still be valid.
struct APIKeyRow {
    private var own = NamedTokenRecord()
    private var secret = StoredAPIKey()
    private var steps: [(LogIndex, Int64)] = []
    private var profile = PackedWriter()

    /// The unparsed parts of the row. Rows in which they are equal have the same `TokenProfile`.
    var shared: [UInt8] { profile.bytes }

    init?(_ row: Span<UInt8>, key: Span<UInt8>) {
        var text = PlainRecordText()
        guard let id = text.text(after: #"{"id":""#, row), row.extracting(id).hasSameBytes(as: key),
            let name = text.text(after: #","name":""#, row), let subject = text.text(after: #","subject":""#, row),
            share(text.list(after: #","scopes":["#, row), row),
            let issuedAt = text.number(after: #","key_id":"","issued_at":"#, row),
            let createdAt = text.number(after: #","created_at":"#, row),
            let expiresAt = text.number(after: #","expires_at":"#, row),
            share(text.text(after: #","created_by":""#, row), row), readTrace(&text, row),
            text.skip(#","status_index":0"#, row)
        else { return nil }
        own.token.id = row.string(id)
        own.token.name = row.string(name)
        own.token.subject = row.string(subject)
        own.token.issuedAt = issuedAt
        own.createdAt = createdAt
        own.token.expiresAt = expiresAt
        if text.skip(#","last_used_on":""#, row) {
            guard let range = text.text(row), let day = UTCDay(row.string(range)) else { return nil }
            own.lastUsedOn = day
        }
        let start: Int = text.position
        guard text.list(after: #","audiences":["#, row) != nil,
            !text.skip(#","role_id":""#, row) || text.text(row) != nil,
            share(start..<text.position, row), readSecret(&text, row)
        else { return nil }
    }

    func record(like template: NamedTokenRecord) -> NamedTokenRecord? {
        guard template.trace.steps.count == steps.count else { return nil }
        var record: NamedTokenRecord = own
        var key: StoredAPIKey = secret
        key.prefix = template.apiKey?.prefix
        record.token.scopes = template.scopes
        record.token.audiences = template.audiences
        record.token.apiKey = key
        record.createdBy = template.createdBy
        record.roleID = template.roleID
        record.trace = template.trace
        record.trace.redate { steps[$0] }
        return record
    }

    private mutating func share(_ range: Range<Int>?, _ row: Span<UInt8>) -> Bool {
        if let range { profile.blob(row.extracting(range)) }
        return range != nil
    }

    private mutating func readTrace(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> Bool {
        guard text.skip(#","trace":["#, row) else { return true }
        repeat {
            guard let step = text.text(after: "\"", row), step.count > IssuanceTrace.principalBytes else {
                return false
            }
            let rest: Span<UInt8> = row.extracting(step.dropFirst(IssuanceTrace.principalBytes))
            var numbers = PlainRecordText()
            guard let index = numbers.number(after: ".", rest), UInt64(index) <= LogIndex.max.rawValue,
                let seconds = numbers.number(after: ".", rest), numbers.position == rest.count
            else { return false }
            profile.blob(row.extracting(step.prefix(IssuanceTrace.principalBytes)))
            steps.append((LogIndex(UInt64(index)), seconds))
        } while text.skip(",", row)
        return text.skip("]", row)
    }

    private mutating func readSecret(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> Bool {
        guard let range = text.text(after: #","api_key":{"hash":""#, row),
            let digest = Base64URL.decode(row.extracting(range)),
            let hash = APIKeyHash(digest.span)
        else { return false }
        secret.hash = hash
        let start: Int = text.position
        guard !text.skip(#","prefix":""#, row) || text.text(row) != nil, share(start..<text.position, row) else {
            return false
        }
        if text.skip(#","last_four":""#, row) {
            guard let range = text.text(row) else { return false }
            secret.lastFour = row.string(range)
        }
        if text.skip(#","metadata":""#, row) {
            guard let range = text.text(row), let bytes = Base64URL.decode(row.extracting(range)),
                bytes.count <= StoredAPIKey.metadataBytesMax
            else { return false }
            secret.metadata = bytes
        }
        secret.isSHA512 = text.skip(#","sha512":true"#, row)
        profile.number(secret.isSHA512 ? 1 : 0)
        return text.skip("}}", row) && text.position == row.count
    }
}

extension Span<UInt8> {
    fileprivate func string(_ range: Range<Int>) -> String {
        unsafe extracting(range).withUnsafeBufferPointer { unsafe String(decoding: $0, as: UTF8.self) }
    }
}
