import Bodies
import EventLoop
import JOSE
import Notation

extension Table.Column {
    /// The day of a credential's last use. For a client, it has the later day of its two secrets.
    static func lastUse<Item>() -> Self where Row == Body<Item> {
        let isTerminal: Bool = Terminal.isOutputTerminal
        return Self("LAST USED") { row in LastUseText.of(row.object, isTerminal: isTerminal).map(JSON.string) }
    }
}

private enum LastUseText {
    private static let secondsPerDay: Int64 = 86_400
    private static let lastUsedOn: String = Body<LastUseFields>.name(of: \.lastUsedOn)
    private static let trackedSince: String = Body<LastUseFields>.name(of: \.useTrackedSince)
    private static let previousLastUsedOn: String = Body<ClientUseFields>.name(of: \.previousSecretLastUsedOn)

    /// Returns the day of the last use, or what is known instead. Nil if the member does not track the use of this
    /// credential.
    static func of(_ credential: JSONObject, isTerminal: Bool) -> String? {
        let current: String? = credential[lastUsedOn]?.stringValue
        let previous: String? = credential[previousLastUsedOn]?.stringValue
        if let current, let previous { return max(current, previous) }
        if let day: String = current ?? previous { return day }

        guard let trackedSince: String = credential[trackedSince]?.stringValue else { return nil }
        // Uses are reported with a delay.
        guard !RFC3339.text(WallClock.nowSeconds()).hasPrefix(trackedSince) else { return "none recorded" }
        guard isTerminal, let createdAt = credential["created_at"]?.stringValue,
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
