import Crypto
import HashTreeCollections
import Health
import JOSE
import Logging
import TestTraits
import Testing
import TrustStore

@testable import API
@testable import Cluster
@testable import EventLoop

@Suite("A cluster with many customers", .timeLimit(.minutes(30)))
struct AgedClusterTests {
    private func importKeys(_ count: Int, into served: ServedMember) async throws {
        let now = served.member.time.roughSeconds
        let keys = (0..<count).map { number in
            MockTokenIssuer.merged(
                KeyKit.entry("secret-\(number)", subject: .string("customer/\(number)")).objectValue ?? [:],
                ["scopes": [.string("scope-\(number)")], "expires_at": .integer(now + 3_600 + Int64(number % 3))])
        }
        _ = try await served.operate("POST", "/1.0/tokens/import", ["keys": .array(keys)])
    }

    @Test("pages of expiries add up to the whole list, also within one second, and totals can be skipped")
    func expiries() async throws {
        try await ServedMember.with { served async throws in
            try await importKeys(20, into: served)
            _ = try await served.operate("POST", "/1.0/revoke", ["text": "customer/7", "kind": "owner"])
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "certificate": .string(TestClient("ci").certificate.pem)])
            let whole = try await served.operate("GET", "/1.0/expiries")
            var items: [JSON] = []
            var after: String? = ""
            while let cursor = after, items.count < 99 {
                let page = try await served.operate("GET", "/1.0/expiries?totals=false&limit=2&after=\(cursor)")
                #expect(page["total"] == -1 && page["weeks"] == [])
                items += page["items"]?.arrayValue ?? []
                after = page["next_after"]?.stringValue
            }
            #expect(whole["items"] == .array(items) && whole["total"] == .integer(Int64(items.count)))
            #expect(items.count { $0["subject"]?.stringValue?.hasPrefix("customer/") == true } == 19)
            #expect(try await served.send("GET", "/1.0/expiries?totals=no", over: ServedMember.root).status == 400)
        }
    }

    @Test("a question about one subject is answered while scans use every slot, and a long search finds every key")
    func lookups() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            try await importKeys(Page.lookupRecordsMax + 10, into: served)
            #expect(try await kit.listed("status=active").count > Page.lookupRecordsMax + 10)
            for _ in 0..<LongJobs.runningMax {
                await withCheckedContinuation { slot in _ = LongJobs.shared.begin { slot.resume() } }
            }
            // The slots are released in any case, because other tests share them.
            let release = Task {
                try? await Task.sleep(for: .seconds(60))
                for _ in 0..<LongJobs.runningMax { LongJobs.shared.ended() }
                return Task.isCancelled
            }
            for route in [
                "tokens?subject", "access?of", "audit?subject", "expiries?totals=false&about",
                "subjects/suspended?subject",
            ] {
                #expect(try await kit.send("GET", "/1.0/\(route)=customer/7").status == 200)
            }
            release.cancel()
            #expect(await release.value, "a lookup waited for a slot")
        }
    }

    @Test("when a subject's revocation has no room, its keys are revoked by their IDs, and the request fails", .long)
    func fullTable() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let key = try await kit.create(by: backend)
            var actor = TrustStore.Actor(id: "backend", method: "token", address: nil)
            actor.role = served.member.view.state.role(named: "backend").map(ActingRole.init)
            try await served.commit(500_000, by: actor) {
                Revoke(.subject("customer/left-\($0)", before: nil), reason: nil)
            }
            let preview = try await kit.send(
                "POST", "/1.0/revoke", ["text": "customer/42", "kind": "owner", "dry_run": true], by: backend)
            #expect(preview.text.contains("cannot be undone"))
            let response = try await kit.send(
                "POST", "/1.0/revoke", ["text": "customer/42", "kind": "owner"], by: backend)
            #expect(response.status == 409 && response.text.contains("Do not undo"), "\(response)")
            #expect(try await !kit.works(key.secret))
        }
    }

    @Test("an audit entry names its key, except to a role from which the key has moved")
    func labels() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let key = try await kit.rotate(kit.create(), overlap: 0)
            func names(by token: String?) async throws -> [JSON?]? {
                try await kit.send("GET", "/1.0/audit?kind=rotate", by: token).metadata["entries"]?.arrayValue?.map {
                    $0["token_name"]
                }
            }
            #expect(try await names(by: backend) == ["production"])
            _ = try await served.operate(
                "POST", "/1.0/tokens/import",
                ["keys": [KeyKit.entry(key.secret, subject: "billing/1")], "latest": true])
            #expect(try await kit.listed("subject=billing/1") == [key.id])
            #expect(try await names(by: backend) == [JSON?.none])
        }
    }

    @Test("an old export restores no secret that was replaced or deleted since", arguments: [false, true])
    func oldExport(isDeleted: Bool) async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let leaked = try await kit.rotate(kit.create(), overlap: 0)
            let export = try await served.operate("POST", "/1.0/tokens/export")
            _ = try await kit.rotate(leaked, overlap: 0)
            if isDeleted { _ = try await served.operate("DELETE", leaked.path) }
            #expect(
                try await served.operate("POST", "/1.0/tokens/import", ["keys": export["keys"] ?? .null])["revoked"]
                    == 1)
            #expect(try await !kit.works(leaked.secret))
        }
    }

    @Test("the doctor warns 30 days before the disk is full, unless the retention stops the growth")
    func forecast() {
        let growth = DiskForecast.Growth(entryCount: 10_000, byteCount: 10_240_000, entriesPerDay: 1_024)
        func finding(freeMebibytes: UInt64, _ retention: AuditRetention = .everything) -> Finding {
            StateFindings.diskSpace(DiskForecast(freeBytes: freeMebibytes << 20, growth: growth, retention: retention))
        }
        #expect(
            finding(freeMebibytes: 29).detail.hasSuffix("at 1 MiB a day, the audit log fills that in about 29 days"))
        #expect([29, 30].map { finding(freeMebibytes: $0).outcome } == [.warning, .good])
        #expect([20, 40].map { finding(freeMebibytes: 20, .seconds($0 * 86_400)).outcome } == [.good, .warning])
        #expect([20_000, 40_000].map { finding(freeMebibytes: 20, .entries($0)).outcome } == [.good, .warning])
    }

    @Test("the first rejection of each key is logged, and the others are counted")
    func rejections() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            for key in [try await kit.create(), try await kit.create()] {
                try await served.revoke(key.secret)
                func lines() -> [String] { served.log.lines.filter { $0.hasPrefix("info") && $0.contains(key.id) } }
                for _ in 0..<8 { #expect(try await !kit.works(key.secret)) }
                #expect(lines().count == 1)
                for _ in 0..<2 { served.handler.settings.repeatedFailures.report(to: served.log.logger) }
                #expect(lines().count == 2 && lines().last?.contains(#""count": 7"#) == true, "\(lines())")
                _ = try await kit.works(key.secret)
                #expect(lines().count == 3, "a quiet period resets the count")
            }
        }
    }

    @Test("failures beyond the limit are counted together")
    func manyFailures() {
        let failures = RepeatedFailures()
        let log = RecordedLog()
        let logged = (0..<RepeatedFailures.failuresMax + 3).count {
            failures.isFirst(.init(level: .info, status: 401, fields: ["peer": "\($0)"]))
        }
        #expect(failures.isFirst(.init(level: .info, status: 403, fields: [:]), mustBeNamed: true))
        failures.report(to: log.logger)
        #expect(logged == RepeatedFailures.failuresMax && log.lines.count == 1 && log.text.contains(#""count": 3"#))
    }
}
