import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Record encoding")
struct RecordEncoderTests {
    private func expectText<Kind: Record>(of kind: Kind.Type) {
        for record in [Kind(), Kind.sample] {
            #expect(RecordEncoder.encode(record) == record.json.encoded(), "\(kind)")
        }
    }

    @Test("every row and change encodes to the same bytes as its JSON value")
    func all() {
        for row in Registry.rows.values { expectText(of: row) }
        for change in Registry.changes.values { expectText(of: change) }
    }

    @Test("a list of records encodes to the same bytes as its JSON value", arguments: [0, 1, 3])
    func list(count: Int) {
        let records = [ImportAPIKeys.Key](repeating: .sample, count: count)
        let bytes = RecordEncoder.encode { encoder in
            records.encode(as: "keys", into: &encoder)
            true.encode(as: "next", into: &encoder)
        }
        let expected: JSON = ["keys": .array(records.map(\.json)), "next": true]
        #expect(bytes == expected.encoded())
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
