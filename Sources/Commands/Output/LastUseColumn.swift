import Bodies
import EventLoop
import JOSE
import Notation

extension Table.Column {
    /// For a client, it has the later day of its two secrets.
    static func lastUse<Item>() -> Self where Row == Body<Item> {
        Self("LAST USED") { row in
            let use: Body<ClientUseFields>? = try? Body(response: row.json)
            let day: String? = [use?.current.lastUsedOn, use?.previousSecretLastUsedOn].compactMap(\.self).max()
            if day == nil, Terminal.isOutputTerminal, let since: String = use?.current.useTrackedSince,
                let created: String = row.json["created_at"]?.stringValue, created.hasPrefix(since)
            {
                // Uses are reported with a delay, and a JWT may have been verified offline.
                let isOld: Bool = RFC3339.seconds(created).map { WallClock.nowSeconds() - $0 > 86_400 } == true
                return isOld && row.json["api_key"] == true ? "never used" : "none recorded"
            }
            return (day ?? use?.current.useTrackedSince.map { "not since \($0)" }).map(JSON.string)
        }
    }
}
