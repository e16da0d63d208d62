/// Lets stored tokens share the memory of equal values. Most API keys have the same scopes, audiences and issuer, and
/// separate copies would be a third of their memory.
struct TokenValueSharing {
    /// The values that are remembered of each type. When there are more, all are forgotten.
    static let valuesMax: Int = 8_192

    private var texts: Set<String> = []
    private var lists: Set<[String]> = []
    private var traces: Set<IssuanceTrace> = []

    mutating func shared(_ record: NamedTokenRecord) -> NamedTokenRecord {
        var record: NamedTokenRecord = record
        // Scopes, IDs and principals are ASCII. Other text can be equal in Swift and still differ in its bytes.
        record.token.scopes = Self.shared(record.scopes, in: &lists)
        if let audiences: [String] = record.audiences, audiences.allSatisfy(Self.isASCII) {
            record.token.audiences = Self.shared(audiences, in: &lists)
        }
        if Self.isASCII(record.createdBy) { record.createdBy = Self.shared(record.createdBy, in: &texts) }
        if let roleID: String = record.roleID { record.roleID = Self.shared(roleID, in: &texts) }
        if !record.trace.isEmpty { record.trace = Self.shared(record.trace, in: &traces) }
        return record
    }

    private static func isASCII(_ text: String) -> Bool { text.utf8.allSatisfy { $0 < 0x80 } }

    private static func shared<Value>(_ value: Value, in known: inout Set<Value>) -> Value {
        if known.count >= valuesMax { known.removeAll(keepingCapacity: true) }
        return known.insert(value).memberAfterInsert
    }
}
