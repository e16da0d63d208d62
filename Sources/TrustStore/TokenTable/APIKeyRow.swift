import Notation
import Raft

/// Parses the usual row of an API key without creating JSON values, which saves about 40% of a restart's CPU time.
/// A row that it rejects may still be valid, and goes to the JSON parser.
///
/// It parses only the values that belong to this key. It collects the text of the others in `shared`, and takes their
/// values from an earlier row with the same text.
struct APIKeyRow {
    private struct StepTime {
        let index: LogIndex
        let seconds: Int64
    }

    /// The values that belong to this key alone.
    private var own = NamedTokenRecord()
    private var secret = StoredAPIKey()
    private var steps: [StepTime] = []
    private var profile = PackedWriter()

    /// The unparsed parts of the row. Rows in which they are equal have the same `TokenProfile`.
    var shared: [UInt8] { profile.bytes }

    /// The fields must have the order of `NamedTokenRecord.fields`.
    ///
    /// - Parameter key: the row's key in the database, which must equal the ID in the row.
    init?(_ row: Span<UInt8>, key: Span<UInt8>) {
        var text = PlainRecordText()
        guard readNames(&text, row, key: key), share(text.list(after: #","scopes":["#, row), row) else { return nil }
        guard readTimes(&text, row), share(text.text(after: #","created_by":""#, row), row) else { return nil }
        guard readTrace(&text, row), text.skip(#","status_index":0"#, row), readLastUse(&text, row) else { return nil }
        guard readAudiencesAndRole(&text, row), readSecret(&text, row) else { return nil }
    }

    /// Completes the row with the shared values of a record that has the same `shared` text.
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
        record.trace.redate { (steps[$0].index, steps[$0].seconds) }
        return record
    }

    // Each of the following functions returns false if the row does not have the usual form.

    private mutating func share(_ range: Range<Int>?, _ row: Span<UInt8>) -> Bool {
        guard let range else { return false }
        profile.blob(row.extracting(range))
        return true
    }

    private mutating func readNames(_ text: inout PlainRecordText, _ row: Span<UInt8>, key: Span<UInt8>) -> Bool {
        guard let id = text.text(after: #"{"id":""#, row), row.extracting(id).hasSameBytes(as: key),
            let name = text.text(after: #","name":""#, row), let subject = text.text(after: #","subject":""#, row)
        else { return false }
        own.token.id = row.string(id)
        own.token.name = row.string(name)
        own.token.subject = row.string(subject)
        return true
    }

    private mutating func readTimes(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> Bool {
        guard let issuedAt = text.number(after: #","key_id":"","issued_at":"#, row),
            let createdAt = text.number(after: #","created_at":"#, row),
            let expiresAt = text.number(after: #","expires_at":"#, row)
        else { return false }
        own.token.issuedAt = issuedAt
        own.createdAt = createdAt
        own.token.expiresAt = expiresAt
        return true
    }

    private mutating func readLastUse(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> Bool {
        guard text.skip(#","last_used_on":""#, row) else { return true }
        guard let range = text.text(row), let day = UTCDay(row.string(range)) else { return false }
        own.lastUsedOn = day
        return true
    }

    private mutating func readAudiencesAndRole(_ text: inout PlainRecordText, _ row: Span<UInt8>) -> Bool {
        let start: Int = text.position
        guard text.list(after: #","audiences":["#, row) != nil else { return false }
        if text.skip(#","role_id":""#, row), text.text(row) == nil { return false }
        return share(start..<text.position, row)
    }

    /// Each step has the form `PRINCIPAL.INDEX.SECONDS`. Only the principal is shared.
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
            steps.append(StepTime(index: LogIndex(UInt64(index)), seconds: seconds))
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
        if text.skip(#","prefix":""#, row), text.text(row) == nil { return false }
        profile.blob(row.extracting(start..<text.position))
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
