import Intake
import Notation

/// Tells the user how a value was read, where a number without a unit can mean something unexpected.
package enum UnitNotice {
    /// As Unix seconds, smaller numbers are before September 2001.
    private static let plausibleTimes: ClosedRange<Int64> = 1_000_000_000...RFC3339.secondsMax

    /// A bare `--overlap` means days for the cluster CA, and seconds for a secret.
    static func overlap(seconds: Int64) -> String {
        "The requested overlap is \(DurationText.word(seconds))."
    }

    /// Returns nil unless the time is a number that was probably meant as a duration.
    static func time(_ text: String, option: String) -> String? {
        guard text.allSatisfy(\.isNumber), let number = Int64(text), (1..<plausibleTimes.lowerBound).contains(number)
        else { return nil }
        return "NOTE: \(option) \(number) is read as Unix seconds, which is \(RFC3339.text(number)). "
            + "For a duration, add a unit, as in \(number)s or \(number)d."
    }

    /// Returns nil unless the index was probably meant as Unix seconds. A busy cluster can reach such an index.
    package static func index(_ index: UInt64, option: String) -> String? {
        guard let seconds = Int64(exactly: index), plausibleTimes.contains(seconds) else { return nil }
        return "NOTE: \(option) \(index) is read as an index in the audit log. "
            + "For that Unix time, pass \(option) \(RFC3339.text(seconds))."
    }
}
