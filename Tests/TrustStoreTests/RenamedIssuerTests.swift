import HashTreeCollections
import Testing

@testable import TrustStore

@Suite("An issuer's revocations follow its URL")
struct RenamedIssuerTests {
    /// The issuer `corp` is added, the changes are applied, and it is removed.
    private func removed(after changes: any Change..., level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log.founded(level: level)
        for change in [Fixtures.issuer("corp")] + changes + [RemoveIssuer(name: "corp")] {
            #expect(log.apply(change).refusal == nil)
        }
        return log
    }

    private func cutoff(of issuer: String, in log: Log) -> Int64? {
        log.state.broadRevocations[RevocationTarget.name(ofIssuer: issuer)]?.target.before
    }

    @Test("a new name gets the suspensions, and the latest cutoff of the issuer's own users")
    func renamed() throws {
        var log = removed(
            after: Revoke(.subject("corp:robin", before: 70), reason: nil),
            Revoke(.issuer("corp", before: 50), reason: nil),
            Revoke(.subject("corporate:kim", before: 90), reason: nil), SuspendSubject("corp:sam", reason: nil),
            SuspendSubject("corporate:kim", reason: nil))
        #expect(try log.reloaded()[RemovedIssuerRecord.self].count == 1)
        log.apply(Fixtures.issuer("company"))
        #expect(cutoff(of: "company", in: log) == 70)
        #expect(log.state.suspensions.values.map(\.subject).sorted() == ["company:sam", "corp:sam", "corporate:kim"])
    }

    @Test("the same name, another URL, and an issuer without revocations get no cutoff")
    func unaffected() {
        let revocation = Revoke(.subject("corp:robin", before: 70), reason: nil)
        let cases = [
            (removed(after: revocation), Fixtures.issuer("corp")), (removed(), Fixtures.issuer("company")),
            (removed(after: revocation), Fixtures.issuer("company", issuer: "https://other.example")),
            (removed(after: revocation, level: 8), Fixtures.issuer("company")),
        ]
        for (var log, issuer) in cases {
            #expect(log.apply(issuer).refusal == nil && cutoff(of: issuer.name, in: log) == nil)
        }
    }

    @Test("beyond the limit, the oldest URL is forgotten")
    func limit() {
        var log = Log.founded()
        for number in 0...RemovedIssuerRecord.countMax {
            log.apply(Fixtures.issuer("corp", issuer: "https://\(10_000 + number).example"))
            log.apply(RemoveIssuer(name: "corp"))
        }
        let records = log.state[RemovedIssuerRecord.self]
        #expect(records.count == RemovedIssuerRecord.countMax && records["https://10000.example"] == nil)
    }
}
