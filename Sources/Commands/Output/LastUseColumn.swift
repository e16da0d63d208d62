import Bodies
import JOSE

extension Table.Column {
    /// For a client, it has the later day of its two secrets.
    static func lastUse<Item>() -> Self where Row == Body<Item> {
        Self("LAST USED") { row in
            let use: Body<ClientUseFields>? = try? Body(response: row.json)
            let day: String? = [use?.current.lastUsedOn, use?.previousSecretLastUsedOn].compactMap(\.self).max()
            if day == nil, Terminal.isOutputTerminal, let since: String = use?.current.useTrackedSince,
                row.json["created_at"]?.stringValue?.hasPrefix(since) == true
            {
                return "never used"
            }
            return (day ?? use?.current.useTrackedSince.map { "not since \($0)" }).map(JSON.string)
        }
    }
}
