import Intake
import Testing

@Suite("Text file encodings")
struct PlainTextTests {
    private static let text =
        "name: m1\r\n# สิทธิ์สำหรับผู้ใช้งานทั่วไปสิทธิ์สำหรับผู้ใช้งานทั่วไป\r\n#\(String(repeating: "═", count: 40))\n# そのうえにあるものとこのうえにある上のもの\r\n# 设置为“只读” 设置›用户\r\nüber: 1\r\n"

    private static func utf16(_ text: String, _ isLittleEndian: Bool) -> [UInt8] {
        text.utf16.flatMap {
            isLittleEndian ? [UInt8($0 & 0xFF), UInt8($0 >> 8)] : [UInt8($0 >> 8), UInt8($0 & 0xFF)]
        }
    }

    @Test("UTF-8, and UTF-16 with a byte order mark, decode to the same string")
    func encodings() throws {
        let plain = Array(Self.text.utf8)
        for bytes in [
            plain, [0xEF, 0xBB, 0xBF] + plain, [0xFF, 0xFE] + Self.utf16(Self.text, true),
            [0xFE, 0xFF] + Self.utf16(Self.text, false),
        ] {
            #expect(try PlainText.of(bytes) == Self.text, "\(bytes.prefix(6))")
        }
        #expect(try PlainText.of([]) == "" && PlainText.of([0x61]) == "a")
    }

    @Test(
        "Windows-1252, UTF-32, and unmarked, truncated or extended UTF-16 are errors",
        arguments: [
            [0xFC, 0x62], [0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0], [0x61, 0], [0xFF, 0xFE, 0x61, 0, 0x62],
            [0xFF, 0xFE, 0x61, 0, 0x62, 0x0A], [0xFF, 0xFE, 0x23, 0] + Array("- a: b\r\n".utf8) + [0x0A, 0],
            [0xFF, 0xFE, 0x23, 0] + Array("\na: bc".utf8), [0xFF, 0xFE, 0x23, 0] + Array("\n  revoke,".utf8),
            [0xFE, 0xFF, 0, 0x23] + Array("\n- abc".utf8),
        ]
            as [[UInt8]])
    func otherEncodings(bytes: [UInt8]) {
        #expect(throws: PlainText.EncodingError.self) { try PlainText.of(bytes) }
    }

    @Test("a search finds both parts of a file that mixes UTF-8 and UTF-16")
    func mixed() {
        let wide = [0xFF, 0xFE] + Self.utf16("one\n", true)
        let plain = Array("one\n".utf8)
        for bytes in [wide + plain, plain + wide] { #expect(PlainText.searchable(bytes) == "one\none\n") }
        let lines = String(repeating: "two", count: 23) + "\n"
        #expect(PlainText.searchable(wide + Array(lines.utf8) + wide.dropFirst(2)) == "one\n" + lines + "one\n")
    }

    @Test("a passphrase file yields the typed passphrase, and bytes in a legacy encoding are preserved")
    func line() {
        for bytes in [
            Array("geheim".utf8), Array("geheim\r\n".utf8), [0xEF, 0xBB, 0xBF] + Array("geheim\n".utf8),
            [0xFF, 0xFE] + Self.utf16("geheim\r\n", true), [0xFF, 0xFE] + Self.utf16("geheim", true) + [0x0A],
            Self.utf16("geheim\n", true), Self.utf16("geheim", false),
        ] {
            #expect(PassphraseFile.passphrase(in: bytes) == Array("geheim".utf8))
        }
        #expect(PassphraseFile.passphrase(in: [0xFC, 0x62, 0x0A]) == [0xFC, 0x62])
        #expect(PassphraseFile.passphrase(in: Array(" two words \n".utf8)) == Array(" two words ".utf8))
    }

    @Test("Unicode spaces become plain spaces, and zero-width characters are removed")
    func visible() {
        #expect(PlainText.visible("\u{200E}a\u{A0}b\u{2009}c\u{200B}\u{FEFF}\u{AD}d") == "a b cd")
    }
}

@Suite("Fingerprints")
struct FingerprintTextTests {
    private static let digits = String(repeating: "3f9a", count: 16)
    private static let pairs = Array(repeating: "3F:9A", count: 16).joined(separator: ":")

    @Test(
        "every common display format parses to the same fingerprint",
        arguments: [
            digits, digits.uppercased(), pairs, pairs.lowercased(), pairs.replacing(":", with: " "),
            pairs.replacing(":", with: "-"), "sha256:" + digits,
            "SHA256 Fingerprint=" + pairs, "sha256 Fingerprint=" + pairs + "\n", "SHA-256: " + pairs,
            "\u{200E}" + pairs.replacing(":", with: "\u{A0}"),
            "SHA-256 Fingerprints " + digits, pairs.prefix(47) + "\n" + pairs.dropFirst(48),
        ])
    func whole(text: String) { #expect(FingerprintText.whole(text) == Self.digits) }

    @Test("a prefix is parsed the same way, but is not a complete fingerprint")
    func beginnings() {
        #expect(FingerprintText.digits("3F:9A") == "3f9a" && FingerprintText.whole("3F:9A") == nil)
        for text in ["", " ", ":", "3g", "ca.pem", Self.digits + "0", "3f9a%", "é"] {
            #expect(FingerprintText.digits(text) == nil, "\(text)")
        }
    }

    @Test("a SHA-1 fingerprint gets a hint, and a shorter or longer one does not")
    func sha1() {
        let sha1 = Array(repeating: "AB", count: 20).joined(separator: ":")
        #expect(FingerprintText.hint(for: sha1) != nil && FingerprintText.hint(for: "SHA1 Fingerprint=" + sha1) != nil)
        #expect(FingerprintText.hint(for: Self.digits) == nil && FingerprintText.hint(for: "3f9a") == nil)
    }
}

@Suite("Durations")
struct DurationTextTests {
    private static let month: Int64 = 2_592_000

    @Test(
        "plain English, Go, humantime, systemd and ISO 8601 durations are parsed",
        arguments: [
            ("90", 90), ("90s", 90), ("30m", 1_800), ("12h", 43_200), ("7d", 604_800), ("1w", 604_800),
            ("1y", 31_536_000), ("720h", 2_592_000),
            ("2 months", 2 * month), ("60days", 5_184_000), ("1day 2h", 93_600), ("1h30m", 5_400), ("1h30m0s", 5_400),
            ("1.5h", 5_400),
            (" 30 Days ", 2_592_000),
            ("1 day, 2 hours and 3 min", 93_780), ("P30D", 2_592_000), ("PT12H", 43_200),
            ("P1Y2M10DT2H30M", 31_536_000 + 2 * month + 873_000),
            ("P2W", 1_209_600),
            ("pt5m", 300), ("1mo", month), ("30\u{A0}d", 2_592_000), ("0", 0),
        ] as [(String, Int64)])
    func usual(text: String, seconds: Int64) throws { #expect(try DurationText.seconds(text) == seconds) }

    @Test(
        "in Incus mode, units have the meaning that Incus gives them",
        arguments: [
            ("3H", 10_800), ("1d 12H", 129_600), ("1m", month), ("30M", 1_800),
            ("1y 2m 3w 4d 5H 6M 7S", 31_536_000 + 2 * month + 2_178_367),
            ("30 days", 2_592_000), ("0S", 0),
        ] as [(String, Int64)])
    func incus(text: String, seconds: Int64) throws { #expect(try DurationText.seconds(text, .incus) == seconds) }

    @Test("an ambiguous duration is rejected with an explanation")
    func ambiguous() {
        for (text, habit) in [("1M", .usual), ("1h 30m", .incus), ("90", .incus)] as [(String, DurationText.Habit)] {
            let error = #expect(throws: DurationText.Flaw.self, "\(text)") { try DurationText.seconds(text, habit) }
            #expect(error?.isSentence == true)
        }
    }

    @Test(
        "a malformed or overflowing duration is rejected",
        arguments: [
            "", "h", "-1", "+1", "1,5h", "1h 1h", "1x", "P", "PT", "P1H", "1.", ".5h", "1.0001s",
            "9223372036854775807y", "99999999999999999999", "12:30",
            "1d 99999999999999999h", "١d",
        ])
    func refused(text: String) { #expect(throws: DurationText.Flaw.self) { try DurationText.seconds(text) } }
}

@Suite("Times")
struct TimeTextTests {
    private static let now: Int64 = 1_800_100_000, today: Int64 = 1_800_057_600, day: Int64 = 86_400

    @Test(
        "absolute and relative times parse to a single instant",
        arguments: [
            ("1800000000", 1_800_000_000), ("now", now), ("2027-01-15T08:00:00Z", 1_800_000_000),
            ("2027-01-15T09:00:00+01:00", 1_800_000_000),
            ("2027-01-15 03:00-0500", 1_800_000_000), ("2027-01-15t08:00:00.25z", 1_800_000_000),
            ("2027-01-15 08:00:00 UTC", 1_800_000_000),
            ("in 3 days", now + 3 * day),
            ("3 days ago", now - 3 * day), ("-1h", now - 3_600), ("+1h", now + 3_600), ("0", 0), ("5", 5),
        ] as [(String, Int64)])
    func moments(text: String, seconds: Int64) throws {
        for direction in [TimeText.Direction.past, .future] {
            #expect(try TimeText.seconds(text, now: Self.now, direction) == seconds...seconds)
        }
    }

    @Test(
        "a day parses to the whole day in UTC",
        arguments: [("today", today), ("Yesterday", today - day), ("tomorrow", today + day), ("2027-01-16", today)]
            as [(String, Int64)])
    func days(text: String, start: Int64) throws {
        #expect(try TimeText.seconds(text, now: Self.now, .past) == start...(start + Self.day - 1))
    }

    @Test("a bare duration counts into the past or the future, depending on the option")
    func directions() throws {
        #expect(try TimeText.seconds("12h", now: Self.now, .past).lowerBound == Self.now - 43_200)
        #expect(try TimeText.seconds("30d", now: Self.now, .future).lowerBound == Self.now + 30 * Self.day)
    }

    @Test(
        "an ambiguous time is rejected with the reason",
        arguments: [
            ("1800000000000", "milliseconds"), ("20270115", "2027-01-15"), ("31.1.2027", "year first"),
            ("1/2/2027", "year first"),
            ("2027-01-15T08:00:00", "zone"), ("1M", "month"),
        ])
    func ambiguous(text: String, word: String) throws {
        let error = #expect(throws: TimeText.Flaw.self) { try TimeText.seconds(text, now: Self.now, .past) }
        #expect(try #require(error).description.contains(word))
    }

    @Test("a date that does not exist is not called ambiguous", arguments: ["2030-02-30", "2030-13-01", "2030-00-10"])
    func missingDate(text: String) {
        #expect(throws: TimeText.Flaw.noSuchDate) { try TimeText.seconds(text, now: Self.now, .future) }
    }

    @Test("a malformed date that begins with the year is not called ambiguous", arguments: ["2030-2-3", "2030/02/03"])
    func yearFirst(text: String) {
        #expect(throws: TimeText.Flaw.unreadable) { try TimeText.seconds(text, now: Self.now, .future) }
    }

    @Test(
        "a malformed time is rejected",
        arguments: ["", "soon", "2027-02-30", "2027-01-15T25:00Z", "2027-01-15T08:00+99:00", "-", "in ", "１"])
    func refused(text: String) {
        #expect(throws: TimeText.Flaw.self) { try TimeText.seconds(text, now: Self.now, .past) }
    }
}
