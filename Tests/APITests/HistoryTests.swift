import Cluster
import JOSE
import Notation
import Testing
import Tokens

@testable import API

@Suite("A member's 24-hour metrics history")
struct HistoryTests {
    private static let start: Int64 = 1_800_000_000

    private static func totals(
        _ accepted: UInt64, expired: UInt64 = 0, changes: UInt64 = 0, _ durations: DurationCounts = DurationCounts()
    ) -> History.Totals {
        var refused = [UInt64](repeating: 0, count: RequestCounters.reasons.count)
        refused[RequestCounters.reasons.firstIndex(of: "expired")!] = expired
        return History.Totals(
            accepted: accepted, refused: refused, answers: [0, accepted, 0, expired, 0],
            verifications: durations.sample, appliedIndex: changes,
            sizes: StorageSizes(log: 1, state: 2, audit: 3, free: 4))
    }

    @Test("each interval has its own counts; intervals when the member did not run are null, not interpolated")
    func stretches() throws {
        let history = History()
        let durations = DurationCounts()
        history.take(Self.totals(100), at: Self.start)
        for _ in 0..<99 { durations.add(.microseconds(10)) }
        durations.add(.milliseconds(5))
        history.take(Self.totals(107, expired: 2, changes: 3, durations), at: Self.start + 10)
        // The gap simulates a suspended machine.
        history.take(Self.totals(200, expired: 2, changes: 9, durations), at: Self.start + 60)
        history.take(Self.totals(201, expired: 2, changes: 9, durations), at: Self.start + 70)
        let json = try #require(history.json(step: 10, member: "m1", at: Self.start + 70))
        #expect(json["from"] == .string(RFC3339.text(Self.start + 70 - 3_600)) && json["member"] == "m1")
        #expect(json["accepted"]?.arrayValue?.suffix(7) == [7, .null, .null, .null, .null, .null, 1])
        #expect(json["accepted"]?.arrayValue?.count == 360)
        #expect(
            json["refused"]?.objectValue?.names == ["expired"]
                && json["refused"]?["expired"]?.arrayValue?.suffix(7).first == 2)
        #expect(
            json["answers"]?["4xx"]?.arrayValue?.suffix(7).first == 2
                && json["changes"]?.arrayValue?.suffix(7).first == 3)
        let median = try #require(json["p50_us"]?.arrayValue?.suffix(7).first?.integerValue)
        let slowest = try #require(json["p99_us"]?.arrayValue?.last)
        #expect((10...13).contains(median) && slowest == .null)
        #expect(json["free_bytes"]?.arrayValue?.last == 4)
        #expect(history.json(step: 11, member: "m1", at: Self.start) == nil)
    }

    @Test("the history uses less than 1 MiB, however long the member runs")
    func size() throws {
        let history = History()
        for number in 0..<20_000 {
            history.take(Self.totals(UInt64(number), expired: UInt64(number)), at: Self.start + Int64(number) * 10)
        }
        let end = Self.start + 19_999 * 10
        let day = try #require(history.json(step: 60, member: "m1", at: end))
        #expect(
            day["accepted"]?.arrayValue?.allSatisfy { $0 == 6 } == true && day["accepted"]?.arrayValue?.count == 1_440)
        // Up to twice the required intervals are kept before the older half is dropped. Each interval also has an array
        // of rejection reasons.
        let each = MemoryLayout<(Int64, History.Stretch)>.stride + 32 + 3 * MemoryLayout<(UInt8, UInt32)>.stride
        #expect(History.steps.reduce(0) { $0 + 2 * $1.count } * each < 1 << 20)
    }

    @Test("the history is served to callers with the read scope", .timeLimit(.minutes(30)))
    func served() async throws {
        try await ServedMember.with { served async throws in
            let reader = try await served.mint("r", ["read"])
            #expect(try await served.send("GET", "/1.0/history?step=60", token: reader).metadata["step"] == 60)
            #expect(try await served.send("GET", "/1.0/history?step=7", token: reader).status == 400)
        }
    }
}
