import HashTreeCollections

/// When an upgraded cluster began to trace every credential.
struct TracingStartRecord: TableRow {
    static let collection = StateCollection("tracing_start")
    fileprivate static let onlyKey = "start"

    var seconds: Int64 = 0

    var key: String { Self.onlyKey }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("seconds", &seconds) }
}

extension TrustState {
    /// Credentials issued up to this second can lack a trace. Nil for a cluster that has always traced them.
    package var untracedUntil: Int64? { self[TracingStartRecord.self][TracingStartRecord.onlyKey]?.seconds }
}
