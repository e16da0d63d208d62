package import Raft

/// The status of fetching an issuer's keys.
package struct IssuerFetch: Sendable, Equatable, Record {
    /// The minimum interval between fetches that members request for unknown keys. It limits the cost of tokens with
    /// forged `kid`s.
    package static let askSecondsMin: Int64 = 30

    /// The log index and the time of the last `AskForIssuerKeys` request. Both are zero if there has been none since
    /// the issuer was configured.
    package var asked = LogIndex.zero
    package var askedAt: Int64 = 0
    /// The log index of the latest request for which a fetch has been attempted.
    package var answered = LogIndex.zero
    /// The error message of the last fetch, and the time since which all fetches have failed. Nil after a success.
    package var fault: String?
    package var faultSince: Int64?

    package init() {}

    /// Whether a request is waiting for a fetch.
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
    /// Returns the issuer's record with the result of a fetch. The caller updates the keys and stores the record.
    /// Rejects the command if the issuer was removed or configured again during the fetch.
    ///
    /// - Parameters:
    ///   - sourceVersion: `IssuerRecord.sourceVersion` when the fetch began.
    ///   - asked: `IssuerFetch.asked` when the fetch began.
    ///   - fault: The error message, or nil if the fetch succeeded.
    func issuerAfterFetch(_ name: String, sourceVersion: LogIndex, asked: LogIndex, fault: String?)
        throws(CommandRefusal) -> IssuerRecord
    {
        var record = try issuer(name)
        guard record.sourceVersion == sourceVersion else {
            throw CommandRefusal(.issuerChanged, "the issuer was changed while its keys were fetched")
        }
        let answeredRequest = min(asked, record.fetch.asked)
        record.fetch.answered = max(record.fetch.answered, answeredRequest)
        record.fetch.fault = fault
        if fault == nil {
            record.fetch.faultSince = nil
            record.fetchedAt = now
        } else if record.fetch.faultSince == nil {
            record.fetch.faultSince = now
        }
        return record
    }
}
