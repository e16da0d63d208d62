import Bodies
import JOSE
import Tokens
import TrustStore

/// The filter `subject`. It selects the entries about a subject's tokens, and about the certificates and the trusted CAs
/// that the same text identifies.
struct AuditSubject: Sendable {
    private enum Selection: Sendable {
        /// Only the entries that have the text as the name of a certificate or a CA.
        case names
        case everything(fingerprints: Set<String>)
    }

    /// Each one costs a lookup in the index.
    static let fingerprintsMax: Int = 1_000

    let text: String
    /// The subject of the person whose address the text is. It is selected too.
    var person: String?
    /// Set if the text is a fingerprint or the beginning of one.
    private let digits: String?
    private var selection: Selection = .everything(fingerprints: [])

    init(_ text: String) {
        self.text = text
        digits = Identifier(text).digits
    }

    var indexKeys: [String] {
        let nameKey: String = CertificateMention.indexKey(ofName: text)
        guard case .everything(let fingerprints) = selection else { return [nameKey] }
        let all: [String] = fingerprints + [digits].compactMap(\.self)
        return Set([text, person ?? text]).sorted() + [nameKey] + all.map(CertificateMention.indexKey(ofFingerprint:))
    }

    func selects(_ item: AuditItem, _ state: TrustState) -> Bool {
        let mention: CertificateMention? = item.command?.change.certificateMention
        if mention?.name.map(isText) == true { return true }
        guard case .everything(let fingerprints) = selection else { return false }
        for fingerprint in mention?.fingerprints ?? [] {
            if fingerprints.contains(fingerprint) || digits.map(fingerprint.hasPrefix) == true { return true }
        }
        return item.subjects(state).contains { isText($0) || $0.hasSameBytes(as: person ?? text) }
    }

    /// Subjects with different bytes are distinct, even if Unicode considers them equivalent.
    private func isText(_ other: String) -> Bool { other.utf8.elementsEqual(text.utf8) }

    /// Finds the certificates that the text identifies. Only the audit log knows those that were removed.
    func findingCertificates(gaps: AuditGaps, _ exchange: Exchange) async throws -> AuditSubject {
        var names: AuditSubject = self
        names.selection = .names
        let page = try await AuditBackwards(AuditQuery(newestAbout: names), before: nil, gaps: gaps, exchange).read()
        let logged: [String] = page.entries.filter { $0.outcome != "refused" }.flatMap {
            CertificateMention(summary: $0.summary).fingerprints
        }
        let stored: [String] = try await exchange.offLoop {
            Identifier(text).certificateFingerprints(in: exchange.state)
        }
        var result: AuditSubject = self
        result.selection = .everything(fingerprints: Set((stored + logged).prefix(Self.fingerprintsMax)))
        return result
    }
}
