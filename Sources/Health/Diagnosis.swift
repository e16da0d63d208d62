import JOSE

/// Turns API responses of members into findings for operators. It performs no I/O. Times are in Unix seconds.
///
/// The checks are in extensions, one for each subject. This file has the parts that several of them use.
package struct Diagnosis: Sendable {
    let now: Int64

    package init(now: Int64) { self.now = now }

    /// Formats a field of a response for a finding. A missing field appears as a dash.
    static func text(_ value: JSON?) -> String {
        switch value {
        case nil, .null: "-"
        case .string(let text): text
        case let other?: other.encodedString
        }
    }

    /// Whether the member that returned `status` lists a majority of the voters as online.
    static func reachesMajority(_ status: JSON) -> Bool {
        let voters = ListedMember.all(in: status).filter(\.isVoter)
        return 2 * voters.count(where: \.isOnline) > voters.count
    }

    /// Formats a duration in a readable unit, without its sign.
    static func durationText(milliseconds: Int64) -> String {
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
