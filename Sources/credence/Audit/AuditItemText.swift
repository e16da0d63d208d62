import Bodies
import Cluster
import Crypto
import JOSE
import Notation

/// An entry as a member or an export writes it, with the bytes that its hash is made from.
struct AuditItemText: Equatable {
    let index: Int64
    let term: Int64
    let kind: Int64
    let bytes: [UInt8]
    let chain: [UInt8]
    /// Where the stretch stands that begins with this entry.
    var base: Base?

    struct Base: Equatable {
        let index: Int64
        let chain: [UInt8]
    }

    func take(into check: inout AuditCheck) throws(AuditFault) {
        if let base { try check.begin(at: base.index, chain: base.chain) }
        try check.take(self)
    }

    /// Of a page with `raw=1`; nil for anything else.
    static func list(_ page: Body<AuditPageFields>) -> [AuditItemText]? {
        var texts: [AuditItemText] = []
        for entry in page.entries {
            guard let raw = entry.raw, let bytes = Base64.decode(raw.bytes), let chain = Hex.decode(entry.chain) else { return nil }
            texts.append(AuditItemText(index: entry.index, term: entry.term, kind: raw.kind, bytes: bytes, chain: chain))
        }
        guard !texts.isEmpty else { return [] }
        guard let base = page.base, let chain = Hex.decode(base.chain) else { return nil }
        texts[0].base = Base(index: base.index, chain: chain)
        return texts
    }
}
