import Bodies
import EventLoop
import JOSE
import Notation

extension Table.Column {
    /// The day of a credential's last use. For a client, it has the later day of its two secrets.
    static func lastUse<Item>() -> Self where Row == Body<Item> {
        Self("LAST USED") { row in LastUseText.of(row.json).map(JSON.string) }
    }
}

private enum LastUseText {
    private static let secondsPerDay: Int64 = 86_400

    /// Returns the day of the last use, or what is known instead. Nil if the member does not track the use of this
    /// credential.
    static func of(_ credential: JSON) -> String? {
        guard let use = try? Body<ClientUseFields>(response: credential) else { return nil }
        let days = [use.current.lastUsedOn, use.previousSecretLastUsedOn].compactMap(\.self)
        if let latest = days.max() { return latest }

        guard let trackedSince = use.current.useTrackedSince else { return nil }
        guard Terminal.isOutputTerminal, let createdAt = credential["created_at"]?.stringValue,
            createdAt.hasPrefix(trackedSince)
        else { return "not since \(trackedSince)" }

        // Uses were tracked from the day of creation. But they are reported with a delay, and a JWT may have been verified
        // offline.
        let isCertain = isOlderThanOneDay(createdAt) && credential["api_key"] == true
        return isCertain ? "never used" : "none recorded"
    }

    private static func isOlderThanOneDay(_ timestamp: String) -> Bool {
        guard let seconds = RFC3339.seconds(timestamp) else { return false }
        return WallClock.nowSeconds() - seconds > secondsPerDay
    }
}
