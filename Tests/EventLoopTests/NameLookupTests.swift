import Synchronization
import Testing

@testable import EventLoop

@Suite("Name resolution", .timeLimit(.minutes(30)))
struct NameLookupTests {
    private func find(_ host: String, by lookups: NameLookups) async -> NameLookups.Answer {
        await withCheckedContinuation { continuation in lookups.find(host) { continuation.resume(returning: $0) } }
    }

    @Test("hanging lookups delay neither other names nor blocking work, and each name is looked up once")
    func unanswered() async throws {
        let gate = try BlockingWorkTests.Gate()
        let asked = Mutex<[String]>([])
        let lookups = NameLookups { (host: String) throws(EventLoopError) in
            asked.withLock { $0.append(host) }
            if host.hasPrefix("silent") { gate.waitUntilOpen() }
            return [.loopback(port: 0)]
        }
        let (answers, answered) = AsyncStream.makeStream(of: NameLookups.Answer.self)
        // Looks up more names than libuv's pool has threads, and each name twice.
        for number in 0..<16 { lookups.find("silent\(number / 2)") { answered.yield($0) } }
        let value = try await onLoop { loop in try await loop.runBlocking { 1 } }
        #expect(value == 1)
        #expect((try? await find("here", by: lookups).get()) == [.loopback(port: 0)])
        gate.open()
        var left = 16
        for await answer in answers {
            #expect((try? answer.get()) == [.loopback(port: 0)])
            left -= 1
            if left == 0 { break }
        }
        #expect(asked.withLock { $0.filter { $0.hasPrefix("silent") }.count } == 8)
    }

    @Test("the last known addresses are used while a lookup fails or hangs")
    func lastAddresses() async throws {
        let gate = try BlockingWorkTests.Gate()
        let answers = Mutex(0)
        let lookups = NameLookups { (host: String) throws(EventLoopError) in
            let number = answers.withLock { answers in
                answers += 1
                return answers
            }
            switch number {
            case 1: return [.loopback(port: 0)]
            case 2: throw .nameNotResolved(host: host, reason: "no server answers")
            default:
                gate.waitUntilOpen()
                return [.loopback(port: 0)]
            }
        }
        try await onLoop { loop in
            for _ in 0..<3 {
                let found = try await loop.resolve(host: "member", port: 8443, by: lookups, patience: .zero)
                #expect(found == [.loopback(port: 8443)])
            }
        }
        gate.open()
        let silent = NameLookups { (host: String) throws(EventLoopError) in
            throw .nameNotResolved(host: host, reason: "unknown")
        }
        try await onLoop { loop in
            await #expect(throws: EventLoopError.nameNotResolved(host: "member", reason: "unknown")) {
                try await loop.resolve(host: "member", port: 8443, by: silent, patience: .zero)
            }
        }
    }

    @Test("a lookup beyond the concurrency limit fails, and lookups succeed again later")
    func bound() async throws {
        let gate = try BlockingWorkTests.Gate()
        let lookups = NameLookups { (_: String) throws(EventLoopError) in
            gate.waitUntilOpen()
            return [.loopback(port: 0)]
        }
        await withTaskGroup(of: NameLookups.Answer.self) { group in
            for number in 0...NameLookups.namesMax { group.addTask { await self.find("name\(number)", by: lookups) } }
            let first = await group.next()
            #expect(throws: EventLoopError.self) { try first?.get() }
            gate.open()
            for await answer in group { #expect((try? answer.get()) != nil) }
        }
        #expect((try? await find("name0", by: lookups).get()) != nil)
    }
}
