package import Raft

/// The status of fetching an issuer's keys.
package struct IssuerFetch: Sendable, Equatable, Record {
    /// The minimum interval between fetches that members request for unknown keys. It limits the cost of tokens with
    /// forged `kid`s.
    package static let askSecondsMin: Int64 = 30

    /// The log index and the time of the last fetch request.
    package var asked = LogIndex.zero
    package var askedAt: Int64 = 0
    /// The log index of the latest request for which a fetch has been attempted.
    package var answered = LogIndex.zero
    /// The error message of the last fetch, and the time since which all fetches have failed. Nil after a success.
    package var fault: String?
    package var faultSince: Int64?

    package init() {}

    package var isAsked: Bool { asked > answered }

    package func mayAsk(at now: Int64) -> Bool { now - askedAt >= Self.askSecondsMin }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("asked", &asked)
        visit("asked_at", &askedAt)
        visit("answered", &answered)
        visit("fault", &fault)
        visit("fault_since", &faultSince)
    }
}

extension Step {
    /// The issuer's record with the result of a fetch applied. The caller updates the keys.
    func fetched(_ name: String, _ sourceVersion: LogIndex, _ asked: LogIndex, fault: String?)
        throws(CommandRefusal) -> IssuerRecord
    {
        var record = try issuer(name)
        guard record.sourceVersion == sourceVersion else {
            throw CommandRefusal(.issuerChanged, "the issuer was changed while its keys were fetched")
        }
        record.fetch.answered = max(record.fetch.answered, min(asked, record.fetch.asked))
        record.fetch.fault = fault
        record.fetch.faultSince = fault == nil ? nil : record.fetch.faultSince ?? now
        if fault == nil { record.fetchedAt = now }
        return record
    }
}
