import JOSE
import Raft

@testable import TrustStore

/// Fills every field of a record with a value that the field's rule accepts. Every type in the registry is therefore
/// tested without being listed here.
struct SampleFields: FieldVisitor {
    private static let texts = [
        "a", "10.0.0.1:8443", String(repeating: "a", count: Fingerprint.digitsCount),
        OAuthClientID.of(random: String(repeating: "0", count: 2 * OAuthClientID.randomByteCount)),
        "http://ca.example/a.crl",
    ]
    private static let candidates: [any FieldValue] =
        texts + texts.map { [$0] } + [
            Int64(1), Int64(60), Int64(3_600), true, [UInt8(1)], [UInt8](repeating: 1, count: 32), [[UInt8(1)]],
        ] as [any FieldValue]

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        value.visitInside(&self)
        for candidate in Self.candidates {
            guard let sample = candidate as? Value, let ruled = sample.ruled,
                (try? field.rule?.check(ruled, field.name)) != nil || field.rule == nil
            else { continue }
            value = sample
            return
        }
    }
}

extension Record {
    static var sample: Self {
        var record = Self()
        var fields = SampleFields()
        record.fields(&fields)
        return record
    }
}
