import Testing

@testable import Commands

@Suite("Numbers without a unit")
struct UnitNoticeTests {
    @Test(
        "an overlap is stated exactly",
        arguments: [(0, "0s"), (7, "7s"), (5_400, "90m"), (3_600, "1h"), (604_800, "7d")])
    func overlap(seconds: Int64, text: String) {
        #expect(UnitNotice.overlap(seconds: seconds) == "The requested overlap is \(text).")
    }

    @Test("only a time that looks like a duration gets a notice")
    func time() {
        #expect(UnitNotice.time("30", option: "--before")?.contains("1970-01-01T00:00:30Z") == true)
        for text in ["0", "30d", "+30", "1800000000", "2027-01-01"] {
            #expect(UnitNotice.time(text, option: "--before") == nil)
        }
    }

    @Test("only an index that looks like a time gets a notice")
    func index() {
        #expect(UnitNotice.index(1_798_761_600, option: "--until")?.contains("--until 2027-01-01T00:00:00Z") == true)
        #expect(UnitNotice.index(999_999_999, option: "--until") == nil)
        #expect(UnitNotice.index(.max, option: "--until") == nil)
    }
}
