import JOSE

/// Turns API responses of members into findings for operators. It performs no I/O. Times are in Unix seconds.
package struct Diagnosis: Sendable {
    let now: Int64

    package init(now: Int64) { self.now = now }

    static let superseded: String = "this member has been superseded"

    static func text(_ value: JSON?) -> String {
        switch value {
        case nil, .null: "-"
        case .string(let text): text
        case let other?: other.encodedString
        }
    }

    static func reachesMajority(_ status: JSON) -> Bool {
        let voters: [JSON] = (status["members"]?.arrayValue ?? []).filter { $0["role"] == "voter" }
        return 2 * voters.count { $0["state"] == "online" } > voters.count
    }

    /// Replicas that share a join token are named after their IDs, and are expected to come and go.
    func isReplaceable(_ entry: JSON) -> Bool {
        guard entry["role"] != "voter", let id: String = entry["id"]?.stringValue else { return false }
        return entry["name"]?.stringValue?.hasSuffix("-" + id.prefix(8)) == true
    }

    /// Formats a duration in a readable unit.
    static func span(_ milliseconds: Int64) -> String {
        let seconds = milliseconds.magnitude / 1_000
        switch seconds {
        case 0..<10: return "\(milliseconds.magnitude) ms"
        case 10..<120: return "\(seconds) s"
        case 120..<7_200: return "\(seconds / 60) min"
        case 7_200..<172_800: return "\(seconds / 3_600) h"
        default: return "\(seconds / 86_400) d"
        }
    }

}
