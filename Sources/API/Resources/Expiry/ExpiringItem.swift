import Bodies
import Crypto
import HashTreeCollections
import Tokens
import TrustStore

/// A trusted item and its expiry time.
struct ExpiringItem: Sendable {
    typealias Kind = ExpiringKind

    let kind: Kind
    let id: String
    let name: String
    /// A short description of the access that the item grants.
    let may: String
    /// Unix seconds. Nil if the item does not expire.
    let endsAt: Int64?
    /// Whether the item is expected to be renewed before it expires.
    var isRenewed = false
    /// Set only for a client certificate.
    var renewal: Renewal?
    /// Set only for a token.
    var subject: String?
    /// True for a revoked item that the list omits.
    var hasEnded: Bool = false
    /// Set only for a client certificate or a trusted CA.
    var status: CertificateStatus?
    /// Set only for an enrollment token.
    var isAdministrator: Bool?
    /// Set only for a restricted client certificate.
    var projects: [String]?

    struct Renewal: Sendable {
        /// Nil unless the certificate is renewable.
        let lifetime: Int64?
        let hasConflict: Bool
    }

    /// - Parameter text: The search string, in lower case.
    func isAbout(_ text: String) -> Bool { name.lowercased().contains(text) || id.lowercased().contains(text) }

    /// The role that issued a certificate or an enrollment token.
    func enrollingRoleID(in state: TrustState) -> String? {
        switch kind {
        case .certificate: state.certificates[id]?.roleID
        case .addToken: state.addTokens[id]?.roleID
        default: nil
        }
    }

    /// This parses the certificate, which takes much longer than the rest of an item.
    private func issuerName(in state: TrustState) -> String? {
        guard kind == .certificate, let record: TrustedCertificateRecord = state.certificates[id] else { return nil }
        return try? Certificate(der: record.certificate).issuerCommonName
    }

    func body(in state: TrustState, at now: Int64, namesIssuer: Bool) -> Body<ExpiringItemFields> {
        Body {
            $0.kind = kind.rawValue
            $0.id = id
            $0.name = name
            $0.may = may
            $0.endsAt = endsAt
            $0.renews = isRenewed
            $0.use = Body(ofKind: kind.rawValue, id: id, in: state)
            $0.renewalStatus = renewal.map {
                RenewalStatus(lifetime: $0.lifetime, hasConflict: $0.hasConflict, expiresAt: endsAt ?? .max, at: now)
                    .rawValue
            }
            $0.subject = subject
            $0.status = status?.rawValue
            $0.administrator = isAdministrator
            $0.projects = projects
            $0.issuerName = namesIssuer ? issuerName(in: state) : nil
        }
    }

    /// An item's position in the list. Items that do not expire come last.
    struct Place: Comparable {
        let end: Int64
        let kind: String
        let id: String

        init(end: Int64, kind: String, id: String) {
            self.end = end
            self.kind = kind
            self.id = id
        }

        /// Parses `text`, which is the cursor that a client sends for the next page.
        init?(_ text: String) {
            let parts = text.split(separator: ".", maxSplits: 2).map(String.init)
            guard parts.count == 3, let end = Int64(parts[0]) else { return nil }
            self.init(end: end, kind: parts[1], id: parts[2])
        }

        var text: String { "\(end).\(kind).\(id)" }

        static func < (first: Place, second: Place) -> Bool {
            (first.end, first.kind, first.id) < (second.end, second.kind, second.id)
        }
    }

    var place: Place { Place(end: endsAt ?? .max, kind: kind.rawValue, id: id) }
}
