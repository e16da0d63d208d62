import Bodies
import JOSE

extension Table.Column {
    /// For a client, it has the later day of its two secrets. It never says "never", which the cluster cannot know.
    static func lastUse<Item>() -> Self where Row == Body<Item> {
        Self("LAST USED") { row in
            let use: Body<ClientUseFields>? = try? Body(response: row.json)
            let day: String? = [use?.current.lastUsedOn, use?.previousSecretLastUsedOn].compactMap(\.self).max()
            return (day ?? use?.current.useTrackedSince.map { "not since \($0)" }).map(JSON.string)
        }
    }
}
