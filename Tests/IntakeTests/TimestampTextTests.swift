import Intake
import JOSE
import Notation
import Testing

@Suite("Timestamps as programs write them")
struct TimestampTextTests {
    /// 2027-01-31T12:00:00Z.
    private static let noon: Int64 = 1_801_396_800

    @Test(
        "every reader gets the same second",
        arguments: [
            // Python: isoformat() and str().
            "2027-01-31T12:00:00+00:00", "2027-01-31T13:00:00.123456+01:00", "2027-01-31 12:00:00+00:00",
            // Go: RFC3339Nano and String().
            "2027-01-31T12:00:00.123456789Z", "2027-01-31 12:00:00 +0000 UTC", "2027-01-31 16:00:00 +0400 +04",
            "2027-01-31 13:00:00.5 +0100 CET m=+0.000013",
            // PHP: DATE_ISO8601, DATE_RFC3339_EXTENDED and DATE_RFC2822.
            "2027-01-31T12:00:00+0000", "2027-01-31T06:30:00.000-05:30", "Sun, 31 Jan 2027 13:00:00 +0100",
            // Java: OffsetDateTime and ZonedDateTime.
            "2027-01-31T12:00Z", "2027-01-31T13:00+01:00[Europe/Berlin]", "2027-01-31T12:00:00.5Z[UTC]",
            // JavaScript: toISOString(), toUTCString() and toString().
            "2027-01-31T12:00:00.000Z", "Sun, 31 Jan 2027 12:00:00 GMT",
            "Sun Jan 31 2027 13:00:00 GMT+0100 (Central European Standard Time)",
            // PostgreSQL, SQL Server, Ruby and GNU date.
            "2027-01-31 13:00:00.25+01", "2027-01-31 13:00:00.0000000 +01:00", "2027-01-31 12:00:00 UTC",
            "2027-01-31T12:00:00,000000000+00:00",
            // A plus sign that was not escaped in a URL.
            "2027-01-31T13:00:00 01:00", "2027-01-31t12:00:00z", "1801396800",
            // PostgreSQL's extract(epoch from ...), and date +%s.%N.
            "1801396800.000000", "1801396800.999999999",
        ])
    func accepted(text: String) throws {
        #expect(try TimeText.absoluteSeconds(.string(text)) == Self.noon)
        #expect(try TimeText.seconds(text, now: 0, .past) == Self.noon...Self.noon)
    }

    @Test(
        "a text that does not name one instant is not an absolute time",
        arguments: [
            "2027-01-31 12:00:00", "2027-01-31T12:00:00.123", "2027-01-31 12:00:00 CET",
            "2027-01-31 12:00:00 UTC +01:00",
            "2027-01-31T12:00:00+24:00", "2027-01-31T12:00:00+1", "2027-01-31T12:00:00 0100",
            "2027-01-31 01:00:00 +0100 PM",
            "2027-02-30T12:00:00Z", "2027-01-31T12:00:00.Z", "Sun, 31 Foo 2027 12:00:00 GMT",
            "1970-01-01T00:00:00+01:00",
            "1801396800000", "3600", "30d", "tomorrow", "in 3000 days", "",
            "1801396800000.000000", "3600.000000", "1801396800.", "1801396800.0.0", "1801396800.5h", "253402300800",
        ])
    func rejected(text: String) {
        #expect(throws: TimeText.Flaw.self) { try TimeText.absoluteSeconds(.string(text)) }
    }

    @Test("the Unix time of the last day of 9999 is not taken for milliseconds")
    func lastDay() throws {
        #expect(try TimeText.absoluteSeconds("253402214400.000000") == TimeText.absoluteSeconds("9999-12-31"))
    }

    @Test("a JSON number is Unix seconds, also with the fraction that Python's timestamp() has")
    func numbers() throws {
        for value in [JSON.integer(Self.noon), .double(Double(Self.noon) + 0.5)] {
            #expect(try TimeText.absoluteSeconds(value) == Self.noon)
        }
        #expect(throws: TimeText.Flaw.self) { try TimeText.absoluteSeconds(.double(1e300)) }
    }

    @Test("any instant is read back from any offset, and a damaged text never traps")
    func property() throws {
        var random = SplitMix64(seed: 81)
        for _ in 0..<2_000 {
            let instant = Int64.random(in: 1_000_000...9_000_000_000, using: &random)
            let minutes = Int64.random(in: -840...840, using: &random)
            let local = RFC3339.text(instant + minutes * 60).dropLast()
            let offset = RFC3339.text(abs(minutes) * 60).dropFirst(11).prefix(5)
            var text = Array("\(local)\(minutes < 0 ? "-" : "+")\(offset)")
            #expect(try TimeText.absoluteSeconds(.string(String(text))) == instant, "\(String(text))")
            let epoch = 1_000_000_000 + instant
            #expect(try TimeText.absoluteSeconds(.string("\(epoch).\(abs(minutes))")) == epoch)
            text[Int.random(in: text.indices, using: &random)] =
                Array(" +-:.,[(Z9é٣").randomElement(using: &random) ?? " "
            _ = try? TimeText.absoluteSeconds(.string(String(text)))
        }
    }
}
