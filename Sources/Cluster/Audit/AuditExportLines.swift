import JOSE
import Notation

/// The lines of an audit export, without their line ends.
package enum AuditExportLines {
    package static let first: String = #"{"credence_audit":1}"#

    package static func entry(index: Int64, term: Int64, kind: Int64, bytes: [UInt8], chain: [UInt8]) -> String {
        JSON.object([
            "index": .integer(index), "term": .integer(term), "kind": .integer(kind),
            "bytes": .string(Base64.encode(bytes)), "chain": .string(Hex.encode(chain)),
        ]).encodedString
    }

    /// - Parameter name: `base` before a run of entries, or `end` after the last entry.
    package static func point(_ name: String, _ index: Int64, _ chain: [UInt8], mac: [UInt8]? = nil) -> String {
        var point: JSONObject = ["index": .integer(index), "chain": .string(Hex.encode(chain))]
        point["mac"] = mac.map { .string(Hex.encode($0)) }
        return JSON.object([name: .object(point)]).encodedString
    }
}
