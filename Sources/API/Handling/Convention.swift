import Bodies
import HTTPTypes

/// A promise that the API makes for every operation under `/1.0`. The shared request handling keeps it, and
/// `ConventionTests` checks it on each route. A route that cannot keep one declares that in its `exceptions`.
enum Convention: String, CaseIterable, Sendable {
    /// A list applies or rejects an expression in `filter`. An exempt list ignores it.
    case filterExpression = "filter"
    /// A list takes `limit` and `after`. An exempt list rejects `after`.
    case paging
    /// A change of the record that its path names honors `If-Match`. Any other change rejects the header.
    case ifMatch = "if_match"
    /// A change reports `effective_everywhere`, and takes `wait`.
    case effect
    /// A retry of a successful change with the same `Idempotency-Key` changes nothing, and succeeds too. If the response
    /// had a new secret, the retry gets 409 instead.
    case retry
}

/// Who adds `effective_everywhere` to the response of a change.
enum EffectReport: Equatable, Sendable {
    /// `APIHandler` adds it after the handler has returned.
    case added(defaultWait: PropagationWait)
    /// The handler calls `Exchange.effect`, because its body has a `wait` field, or not every request changes something.
    case inHandler
}

extension Endpoint {
    var isList: Bool { method == .get && document.id.hasPrefix("list") }

    /// Whether the operation is under `/1.0` and may change the state. `.waiting` is the kind of endpoint whose handler
    /// is asynchronous.
    var isChange: Bool {
        guard case .waiting = work, method != .get else { return false }
        return isUnderAPI
    }

    var honorsIfMatch: Bool { document.statuses.contains(412) }

    var reportsEffect: Bool { isChange && document.exceptions[.effect] == nil }

    /// The query parameters that the route declares, and those that the conventions add.
    var queryParameters: [EndpointDocument.Parameter] { document.query + (reportsEffect ? [.wait] : []) }
}

extension EndpointDocument.Parameter {
    fileprivate static let wait = Self(
        name: "wait",
        summary:
            "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
    )
}
