import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import Cluster
@testable import TrustStore

@Suite("The schedule for fetching the keys of external issuers")
struct IssuerKeysTests {
    private let start = MonotonicInstant(nanoseconds: 1_000_000_000_000)
    private static let time: Int64 = 1_800_000_000

    private func after(_ seconds: Int64) -> MonotonicInstant { start + .seconds(seconds) }

    private func issuer(
        _ name: String, fetched ago: Int64? = nil, since version: UInt64 = 1, asked: UInt64 = 0,
        source: IssuerKeySource = .discovery
    ) -> IssuerRecord {
        var record = IssuerRecord(
            settings: NewIssuer(name: name, issuer: "https://\(name)", audiences: ["a"], source: source),
            sourceVersion: LogIndex(version))
        record.fetchedAt = ago.map { Self.time - $0 }
        record.fetch.asked = LogIndex(asked)
        return record
    }

    @Test("fresh keys wait for the interval, missing or old keys are fetched now, and file keys are never fetched")
    func first() {
        var schedule = FetchSchedule<LogIndex>()
        let issuers = [
            issuer("new"), issuer("fresh", fetched: 100), issuer("old", fetched: 9_999), issuer("file", source: .file),
        ]
        schedule.follow(issuers, time: Self.time, now: start)
        #expect(schedule.beginNames(now: start) == ["new", "old"])
        #expect(schedule.beginNames(now: after(199)) == [])
        #expect(schedule.beginNames(now: after(200)) == ["fresh"])
    }

    @Test("the next fetch comes one interval after a success, and with exponential backoff after failures")
    func rhythm() {
        var schedule = FetchSchedule<LogIndex>()
        let record = issuer("a")
        var now = start
        func wait(_ succeeded: Bool) -> Int64 {
            schedule.ended(record, succeeded: succeeded, now: now, chance: 0)
            for seconds in 1...IssuerRecord.refreshSecondsDefault * 2
            where !schedule.beginNames(now: now + .seconds(seconds)).isEmpty {
                now = now + .seconds(seconds)
                return seconds
            }
            return -1
        }
        schedule.follow([record], time: Self.time, now: now)
        #expect(schedule.beginNames(now: now) == ["a"])
        #expect([true, false, false, false, true, false].map(wait) == [300, 10, 20, 40, 300, 10])
        #expect((0..<10).map { _ in wait(false) }.last == 300)
    }

    @Test("an unknown key triggers a fetch, and so does a changed issuer, even during another fetch")
    func asked() {
        var schedule = FetchSchedule<LogIndex>()
        schedule.follow([issuer("a", fetched: 0)], time: Self.time, now: start)
        #expect(schedule.beginNames(now: after(1)) == [])
        schedule.follow([issuer("a", fetched: 0, asked: 7)], time: Self.time, now: after(2))
        #expect(schedule.beginNames(now: after(2)) == ["a"] && schedule.beginNames(now: after(3)) == [])
        schedule.follow([issuer("a", since: 9)], time: Self.time, now: after(4))
        #expect(schedule.beginNames(now: after(4)) == ["a"])
        schedule.ended(issuer("a"), succeeded: true, now: after(5), chance: 0)
        #expect(schedule.beginNames(now: after(5)) == [], "what was under way before is not what is now")
    }

    @Test("a fetch is not repeated because its result was slow to reach the log")
    func answeredLate() {
        var schedule = FetchSchedule<LogIndex>()
        var record = issuer("a", fetched: 0, asked: 7)
        schedule.follow([record], time: Self.time, now: start)
        #expect(schedule.beginNames(now: start) == ["a"])
        schedule.ended(record, succeeded: true, now: after(1), chance: 0)
        schedule.follow([record], time: Self.time, now: after(2))
        #expect(schedule.beginNames(now: after(2)) == ["a"], "the answer may be lost")
        if let source = FetchIssuerKeys.source(of: record, at: Self.time) { schedule.putOff(source) }
        record.fetch.answered = record.fetch.asked
        schedule.follow([record], time: Self.time, now: after(3))
        #expect(schedule.beginNames(now: after(3)) == [])
    }

    @Test("the number of concurrent fetches is limited")
    func bound() {
        var schedule = FetchSchedule<LogIndex>()
        let issuers = (0..<9).map { issuer("i\($0)") }
        schedule.follow(issuers, time: Self.time, now: start)
        #expect(
            schedule.beginNames(now: start).count == FetchTiming.concurrentMax && schedule.beginNames(now: start) == [])
        schedule.ended(issuers[0], succeeded: true, now: start, chance: 0)
        #expect(schedule.beginNames(now: start) == ["i4"])
    }

    @Test("a fetch is logged if keys changed, a fault began or ended, or a caller is waiting, and otherwise hourly")
    func noted() {
        let one = [IssuerKey(keyID: "1", algorithm: .es256, publicKey: [1])]
        let other = [IssuerKey(keyID: "2", algorithm: .es256, publicKey: [2])]
        let fault = IssuerFetchError.noDocument("https://a")
        func record(fetched ago: Int64 = 60, fault: String? = nil, asked: UInt64 = 0) -> IssuerRecord {
            var record = issuer("a", fetched: ago, asked: asked)
            record.keys = one
            record.fetch.fault = fault
            return record
        }
        func names(_ changes: [any Change]) -> [String] { changes.map(\.kind.name) }
        #expect(names(FetchIssuerKeys.changes(after: other, of: record(), at: Self.time)) == ["set_issuer_keys"])
        #expect(names(FetchIssuerKeys.changes(after: one, of: record(), at: Self.time)) == [])
        for changed in [record(fetched: 3_600), record(fault: "down"), record(asked: 5)] {
            #expect(names(FetchIssuerKeys.changes(after: one, of: changed, at: Self.time)) == ["note_issuer_fetch"])
        }
        #expect(names(FetchIssuerKeys.changes(after: fault, of: record())) == ["note_issuer_fetch"])
        #expect(names(FetchIssuerKeys.changes(after: fault, of: record(fault: "\(fault)"))) == [])
        #expect(
            names(FetchIssuerKeys.changes(after: fault, of: record(fault: "\(fault)", asked: 5))) == [
                "note_issuer_fetch"
            ], "who waits is to know")
    }

    @Test(
        "the discovery URL is derived from the issuer, and uses HTTPS except on loopback",
        arguments: [
            ("https://a.example", "https://a.example/.well-known/openid-configuration"),
            ("https://a.example/", "https://a.example/.well-known/openid-configuration"),
            ("https://a.example/realms/corp", "https://a.example/realms/corp/.well-known/openid-configuration"),
            ("a.example", "https://a.example/.well-known/openid-configuration"),
            ("http://a.example", "https://a.example/.well-known/openid-configuration"),
            ("http://127.0.0.1:80", "http://127.0.0.1/.well-known/openid-configuration"),
            (
                "https://a.example/.well-known/openid-configuration",
                "https://a.example/.well-known/openid-configuration"
            ),
        ])
    func discovery(issuer: String, url: String) throws {
        #expect("\(try IssuerKeysFetch.discovery(of: issuer))" == url)
    }

    @Test(
        "an issuer that is not a valid URL is rejected",
        arguments: ["", "https://", "kubernetes/serviceaccount x", "https://a b"])
    func noAddress(issuer: String) {
        #expect(throws: IssuerFetchError.self) { try IssuerKeysFetch.discovery(of: issuer) }
    }
}

extension FetchSchedule {
    mutating func beginNames(now: MonotonicInstant) -> [String] { begin(now: now).map(\.name) }
}

extension FetchSchedule<LogIndex> {
    fileprivate mutating func follow(_ issuers: [IssuerRecord], time: Int64, now: MonotonicInstant) {
        follow(issuers.compactMap { FetchIssuerKeys.source(of: $0, at: time) }, now: now)
    }

    fileprivate mutating func ended(_ issuer: IssuerRecord, succeeded: Bool, now: MonotonicInstant, chance: Double) {
        guard let source = FetchIssuerKeys.source(of: issuer, at: 0) else { return }
        ended(source, succeeded: succeeded, now: now, chance: chance)
    }
}
