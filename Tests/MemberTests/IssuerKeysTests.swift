import Crypto
import EventLoop
import HashTreeCollections
import Raft
import Testing

@testable import Cluster
@testable import TrustStore

@Suite("When other issuers are asked for their keys")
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

    @Test(
        "whose keys were just fetched waits for its interval, whose never were is asked at once, and a file is no place to ask"
    )
    func first() {
        var schedule = IssuerKeySchedule()
        let issuers = [
            issuer("new"), issuer("fresh", fetched: 100), issuer("old", fetched: 9_999), issuer("file", source: .file),
        ]
        schedule.follow(issuers, time: Self.time, now: start)
        #expect(schedule.begin(now: start) == ["new", "old"])
        #expect(schedule.begin(now: after(199)) == [])
        #expect(schedule.begin(now: after(200)) == ["fresh"])
    }

    @Test(
        "after a success an issuer is asked when its interval is over, after failures sooner and then less and less often"
    )
    func rhythm() {
        var schedule = IssuerKeySchedule()
        let record = issuer("a")
        var now = start
        func wait(_ succeeded: Bool) -> Int64 {
            schedule.ended(record, succeeded: succeeded, now: now, chance: 0)
            for seconds in 1...IssuerRecord.refreshSecondsDefault * 2
            where !schedule.begin(now: now + .seconds(seconds)).isEmpty {
                now = now + .seconds(seconds)
                return seconds
            }
            return -1
        }
        schedule.follow([record], time: Self.time, now: now)
        #expect(schedule.begin(now: now) == ["a"])
        #expect([true, false, false, false, true, false].map(wait) == [300, 10, 20, 40, 300, 10])
        #expect((0..<10).map { _ in wait(false) }.last == 300)
    }

    @Test("an issuer with a key that nobody knows is asked at once; one that was changed too, whatever is under way")
    func asked() {
        var schedule = IssuerKeySchedule()
        schedule.follow([issuer("a", fetched: 0)], time: Self.time, now: start)
        #expect(schedule.begin(now: after(1)) == [])
        schedule.follow([issuer("a", fetched: 0, asked: 7)], time: Self.time, now: after(2))
        #expect(schedule.begin(now: after(2)) == ["a"] && schedule.begin(now: after(3)) == [])
        schedule.follow([issuer("a", since: 9)], time: Self.time, now: after(4))
        #expect(schedule.begin(now: after(4)) == ["a"])
        schedule.ended(issuer("a"), succeeded: true, now: after(5), chance: 0)
        #expect(schedule.begin(now: after(5)) == [], "what was under way before is not what is now")
    }

    @Test("an issuer is not asked again because its answer was slow to get into the log")
    func answeredLate() {
        var schedule = IssuerKeySchedule()
        var record = issuer("a", fetched: 0, asked: 7)
        schedule.follow([record], time: Self.time, now: start)
        #expect(schedule.begin(now: start) == ["a"])
        schedule.ended(record, succeeded: true, now: after(1), chance: 0)
        schedule.follow([record], time: Self.time, now: after(2))
        #expect(schedule.begin(now: after(2)) == ["a"], "the answer may be lost")
        schedule.putOff("a")
        record.fetch.answered = record.fetch.asked
        schedule.follow([record], time: Self.time, now: after(3))
        #expect(schedule.begin(now: after(3)) == [])
    }

    @Test("no more than a few are asked at a time")
    func bound() {
        var schedule = IssuerKeySchedule()
        let issuers = (0..<9).map { issuer("i\($0)") }
        schedule.follow(issuers, time: Self.time, now: start)
        #expect(schedule.begin(now: start).count == IssuerKeySchedule.concurrentMax && schedule.begin(now: start) == [])
        schedule.ended(issuers[0], succeeded: true, now: start, chance: 0)
        #expect(schedule.begin(now: start) == ["i4"])
    }

    @Test(
        "the log learns what has changed, that a fault began or ended, and what somebody waits for; else it learns the hour"
    )
    func noted() {
        let (one, other) = (
            [IssuerKey(keyID: "1", algorithm: .es256, publicKey: [1])],
            [IssuerKey(keyID: "2", algorithm: .es256, publicKey: [2])]
        )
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
        "the discovery document lies below the issuer, and is asked for over TLS also when that was forgotten",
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

    @Test("what is no address says so", arguments: ["", "https://", "kubernetes/serviceaccount x", "https://a b"])
    func noAddress(issuer: String) {
        #expect(throws: IssuerFetchError.self) { try IssuerKeysFetch.discovery(of: issuer) }
    }
}
