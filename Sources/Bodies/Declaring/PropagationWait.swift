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
            guard let limit = Duration(timeout: text) else { return nil }
            self = .atMost(limit)
        }
    }
}

extension Duration {
    private static let timeoutDigitsMax: Int = 9

    /// Parses seconds as `5` or `5s`, and milliseconds as `250ms`.
    package init?(timeout text: String) {
        let digits: Substring = text.prefix { ("0"..."9").contains($0) }
        guard digits.utf8.count <= Self.timeoutDigitsMax, let amount = Int64(digits) else { return nil }
        switch text.dropFirst(digits.count) {
        case "", "s": self = .seconds(amount)
        case "ms": self = .milliseconds(amount)
        default: return nil
        }
    }
}
