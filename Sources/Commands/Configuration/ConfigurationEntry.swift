import Crypto
import JOSE
import Notation
import TrustStore

/// One resource, as the file describes it or as the cluster has it.
struct ConfigurationEntry: Sendable {
    /// The first and the last second in which a certificate is valid.
    struct Validity: Sendable {
        let from: Int64
        let until: Int64
    }

    let kind: ResourceKind
    /// Every field of the kind, in canonical form.
    var values: JSONObject
    /// The key of the resource in the API: a name, a fingerprint or a client ID. It is empty for a client without an ID in the file.
    let id: String
    /// Nil if the entry has no certificate.
    let validity: Validity?
    /// Nil for an entry from the cluster.
    var place: FilePlace?
    var fieldPlaces: [String: FilePlace] = [:]
    var templateValues: [TemplateValue] = []
    /// Whether an omission means the most access. See `TrustConfiguration.versionWithImpliedGrants`.
    var hasImpliedGrants: Bool = false
    /// The role through which this entry of the cluster was created.
    var roleName: String?
    /// Why `export` omits this entry of the cluster and `apply` leaves it alone. Nil if they manage it.
    var unmanagedReason: UnmanagedReason?
    /// The certificates that the holder of this entry of the cluster had before its current one.
    var formerFingerprints: [String] = []
    /// The rules of this issuer of the cluster, before they were put in canonical form.
    var storedRules: [JSON] = []

    init(_ kind: ResourceKind, _ object: JSON) {
        self.kind = kind
        var values: JSONObject = kind.fields.canonical(object)
        // The cluster always accepts the client ID of an issuer as an audience.
        if kind == .issuers, let clientID = values["client_id"], clientID != "" {
            values["audiences"] = .array((values["audiences"]?.arrayValue ?? []) + [clientID])
            values = kind.fields.canonical(.object(values))
        }
        self.values = values
        // The reader or a member has checked the certificate, and OpenSSL is slow to decode one.
        if let pem = values["certificate"]?.stringValue, let der: [UInt8] = (try? PEM.decode(pem))?.first?.bytes {
            validity = CertificateEnd.validity(ofDER: der).map { Validity(from: $0.notBeforeAt, until: $0.notAfterAt) }
            id = Hex.encode(SHA256.hash(der))
        } else {
            let idField = kind == .clients ? "client_id" : "name"
            validity = nil
            id = values[idField]?.stringValue ?? ""
        }
    }

    var name: String { text("name") }
    var rules: [JSON] { values["rules"]?.arrayValue ?? [] }

    /// The entry in a message, such as `client "portal"`.
    var label: String { "\(kind.noun) \"\(Table.printable(name))\"" }

    func text(_ field: String) -> String { values[field]?.stringValue ?? "" }
    func texts(_ field: String) -> [String] { values[field]?.texts ?? [] }
    func place(of field: String) -> FilePlace? { fieldPlaces[field] ?? place }

    /// A random ID belongs to the cluster that assigned it.
    var withoutRandomID: ConfigurationEntry {
        guard kind == .clients, OAuthClientID.isValid(id) else { return self }
        var fields: JSONObject = values
        fields["client_id"] = nil
        var copy = ConfigurationEntry(kind, .object(fields))
        copy.place = place
        return copy
    }
}

/// Why `export` and `apply` skip an entry. The raw value is the predicate of a sentence about the entry.
enum UnmanagedReason: String, Sendable {
    case ofMember = "belongs to a member"
    case revoked = "is revoked"
    case renewable = "renews itself"
    case ofRole = "was issued through a role"
    case ofRemovedRole = "was issued through a role that has been removed"
    case expired = "has expired"
    case ofLaterVersion = "needs a newer version of the credence command"
}
