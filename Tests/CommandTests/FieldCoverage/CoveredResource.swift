import Bodies
import HashTreeCollections
import JOSE
import Raft

@testable import Cluster
@testable import Commands
@testable import TrustStore

/// A place that must know each field of a resource.
enum FieldPlace: String, CaseIterable {
    /// The API returns the field, and `credence export` writes it.
    case export
    /// `credence apply` reads the field, and the API takes it for a new resource and in an edit.
    case apply
    /// The summaries of the creation and of the edit show the field.
    case audit
    /// A restore notices some change of only this field.
    case restore

    var source: String {
        switch self {
        case .export: "ResourceKind and the response's fields"
        case .apply: "ResourceKind and the fields of both requests"
        case .audit: "`shown` in the changes that create and edit it"
        case .restore: "RevocationComparison"
        }
    }
}

/// A stored resource, and what each place knows about its fields. The audit log and the restore are tried, not asked.
struct CoveredResource: Sendable {
    let name: String
    /// As they are stored.
    let fields: [String]
    private let known: [FieldPlace: Set<String>]
    private let isInFile: Bool

    /// The configuration file has no tokens and no API keys.
    func appears(in place: FieldPlace) -> Bool { isInFile || place == .audit || place == .restore }

    func isKnown(_ field: String, to place: FieldPlace) -> Bool { known[place]?.contains(field) ?? false }

    /// The form of a resource in the configuration file and in the API.
    struct Document {
        let file: [ResourceField]
        let response: any Fields.Type
        let creation: any Fields.Type
        let edit: any Fields.Type
    }

    /// The stored names that differ in the file and in the API.
    private static let publicNames = [
        "summary": "description", "is_restricted": "restricted", "authorities": "ca", "id": "client_id",
    ]

    /// - Parameters:
    ///   - record: Has the settings under which its other fields have an effect.
    ///   - summaries: The audit log's summaries of each kind of change, for each value of a field.
    init<Stored: Record>(
        _ name: String, _ record: Stored, document: Document?, summaries: (String) -> [[JSONObject]],
        store: (Stored, inout TrustState) -> Void
    ) {
        self.name = name
        fields = record.fieldNames
        isInFile = document != nil
        var known: [FieldPlace: Set<String>] = [:]
        for field in fields {
            var places = document.map { Self.places(of: field, in: $0) } ?? []
            let changes = summaries(field).filter { !$0.isEmpty }
            if !changes.isEmpty, changes.allSatisfy(Self.differ) { places.append(.audit) }
            if Self.isCompared(record.variants(of: field), store) { places.append(.restore) }
            for place in places { known[place, default: []].insert(field) }
        }
        self.known = known
    }

    private static func places(of field: String, in document: Document) -> [FieldPlace] {
        let name = publicNames[field] ?? field
        guard let entry = document.file.first(where: { $0.name == name }) else { return [] }
        let isReturned = document.response.responseProperties.contains { $0.name == name }
        let isCreated = document.creation.requestProperties.contains { $0.name == name }
        let isEdited = document.edit.requestProperties.contains { $0.name == name }
        return (isReturned ? [.export] : []) + (isCreated && (isEdited || entry.isImmutable) ? [.apply] : [])
    }

    private static func differ(_ summaries: [JSONObject]) -> Bool { summaries.contains { $0 != summaries[0] } }

    private static func isCompared<Stored>(_ variants: [Stored], _ store: (Stored, inout TrustState) -> Void) -> Bool {
        let states = variants.map { variant in
            var state = TrustState()
            store(variant, &state)
            return state
        }
        return states.contains { before in
            states.contains { after in
                !RevocationComparison(before: before, after: after, sinceIndex: .zero).missing(in: before, now: 0)
                    .isEmpty
            }
        }
    }
}

extension CoveredResource {
    static let all = [authority, certificate, client, role, issuer, issuerRule, token, apiKey]

    private static func summaries(_ change: some AppliedChange, _ field: String) -> [JSONObject] {
        change.variants(of: field).map { ($0 as any Change).summary }
    }

    private static var authority: CoveredResource {
        var record = AuthorityRecord()
        record.authority.isRestricted = true
        return CoveredResource(
            "authority", record,
            document: Document(
                file: ResourceKind.authorities.fields, response: AuthorityFields.self,
                creation: NewAuthorityFields.self, edit: AuthorityChangeFields.self),
            summaries: { [summaries(NewAuthority(), $0), summaries(ChangeAuthority(), $0)] },
            store: { $1.authorities[$0.fingerprint] = $0 })
    }

    private static var certificate: CoveredResource {
        var record = TrustedCertificateRecord()
        record.entry.isRestricted = true
        return CoveredResource(
            "certificate", record,
            document: Document(
                file: ResourceKind.certificates.fields, response: CertificateFields.self,
                creation: NewCertificateFields.self, edit: CertificateChangeFields.self),
            summaries: { [summaries(NewCertificate(), $0), summaries(ChangeCertificate(), $0)] },
            store: { $1.certificates[$0.fingerprint] = $0 })
    }

    private static var client: CoveredResource {
        CoveredResource(
            "client", OAuthClientRecord(),
            document: Document(
                file: ResourceKind.clients.fields, response: OAuthClientFields.self,
                creation: NewOAuthClientFields.self, edit: OAuthClientChangeFields.self),
            summaries: { [summaries(NewOAuthClient(), $0), summaries(ChangeOAuthClient(), $0)] },
            store: { $1.oauthClients[$0.id] = $0 })
    }

    private static var role: CoveredResource {
        CoveredResource(
            "role", RoleRecord(),
            document: Document(
                file: ResourceKind.roles.fields, response: RoleFields.self, creation: NewRoleFields.self,
                edit: RoleChangeFields.self),
            summaries: { [summaries(PutRole(), $0)] }, store: { $1.roles[$0.id] = $0 })
    }

    private static var issuer: CoveredResource {
        CoveredResource(
            "issuer", IssuerRecord(),
            document: Document(
                file: ResourceKind.issuers.fields, response: IssuerFields.self, creation: NewIssuerFields.self,
                edit: IssuerChangeFields.self),
            summaries: { [summaries(NewIssuer(), $0), summaries(ChangeIssuer(), $0)] },
            store: { $1.issuers[$0.name] = $0 })
    }

    private static var issuerRule: CoveredResource {
        CoveredResource(
            "issuer rule", IssuerRule(),
            document: Document(
                file: ResourceKind.ruleFields, response: IssuerRuleFields.self, creation: ListedIssuerRuleFields.self,
                edit: ListedIssuerRuleFields.self),
            summaries: { [IssuerRule().variants(of: $0).map { AddIssuerRule($0, to: "").summary }] },
            store: { rule, state in
                var issuer = IssuerRecord()
                issuer.rules = [rule]
                state.issuers[issuer.name] = issuer
            })
    }

    /// A restore compares only API keys, because a JWT cannot be edited.
    private static var storedKey: NamedTokenRecord {
        var record = NamedTokenRecord()
        record.token.id = "key"
        record.token.expiresAt = 3_600
        record.token.apiKey = StoredAPIKey()
        return record
    }

    private static func edits(_ field: String) -> [JSONObject] {
        APIKeyEdit().variants(of: field).map { EditAPIKeys([$0]).summary }
    }

    private static var token: CoveredResource {
        CoveredResource(
            "token", storedKey, document: nil, summaries: { [summaries(RecordToken(), $0), edits($0)] },
            store: { $1.namedTokens.set($0, for: $0.id) })
    }

    private static var apiKey: CoveredResource {
        func record(with key: StoredAPIKey) -> NamedTokenRecord {
            var record = storedKey
            record.token.apiKey = key
            return record
        }
        return CoveredResource(
            "API key", StoredAPIKey(), document: nil,
            summaries: {
                [StoredAPIKey().variants(of: $0).map { (record(with: $0).token as any Change).summary }, edits($0)]
            },
            store: { $1.namedTokens.set(record(with: $0), for: storedKey.id) })
    }
}
