import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Writing a record's text")
struct RecordEncoderTests {
    private func expectText<Kind: Record>(of kind: Kind.Type) {
        for record in [Kind(), Kind.sample] {
            #expect(RecordEncoder.encode(record) == record.json.encoded(), "\(kind)")
        }
    }

    @Test("every row and every change is written as its JSON is")
    func all() {
        for row in Registry.rows.values { expectText(of: row) }
        for change in Registry.changes.values { expectText(of: change) }
    }

    @Test(
        "the outcome of a request is found in its row",
        arguments: [
            CommandOutcome.done(CommandResult(id: #"a "name"}"#, index: LogIndex(4))),
            .refused(CommandRefusal(.revocationUnknown, #"no ,"outcome": é"#)),
        ])
    func outcome(outcome: CommandOutcome) throws {
        let record = RequestRecord(
            requestID: RequestID(high: 1, low: 2), index: LogIndex(4), kind: "revoke_token", outcome: outcome)
        let row = RecordEncoder.encode(record)
        #expect(row == record.json.encoded())
        let range = CommandOutcome.range(inRow: row.span)
        #expect(range.map { Array(row[$0]) } == outcome.encodedJSON.encoded())
    }
}
