/// How long a response waits until the other members enforce a change. It is the value of `wait`.
package enum PropagationWait: Equatable, Sendable {
    /// A majority of the voters has stored the change.
    case committed
    /// Every member enforces the change, or the staleness bound has passed.
    case everywhere
    /// As `everywhere`, but no longer than this.
    case atMost(Duration)

    /// Parses `committed`, `everywhere`, or a duration such as `2s` or `250ms`.
    package init?(_ text: String) {
        switch text {
        case "committed": self = .committed
        case "everywhere": self = .everywhere
        default:
            // Released members ignore a bare number in the query.
            guard text.hasSuffix("s"), let limit = Duration(timeout: text) else { return nil }
            self = .atMost(limit)
        }
    }
}

extension Duration {
    private static let timeoutDigitsMax: Int = 9

    /// Parses seconds as `5`, `5s` or `1.5s`, and milliseconds as `250ms`.
    package init?(timeout text: String) {
        let number: Substring = text.prefix { "0123456789.".contains($0) }
        guard number.prefix(while: { $0 != "." }).count <= Self.timeoutDigitsMax, let amount = Double(number) else {
            return nil
        }
        switch text.dropFirst(number.count) {
        case "", "s": self = .seconds(amount)
        case "ms": self = .milliseconds(amount)
        default: return nil
        }
    }
}
