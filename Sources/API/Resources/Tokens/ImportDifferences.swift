import Bodies
import JOSE
import TrustStore

/// Describes how the stored keys differ from the entries of an import request.
struct ImportDifferences: Sendable {
    private static let descriptionsMax: Int = 10
    private static let possiblyReplacedMax: Int = 10_000
    /// How many of a subject's oldest tokens are compared with a rotated key.
    private static let comparedTokensMax: Int = 100

    private let state: TrustState
    /// The first descriptions of each kind, in the order in which they are listed.
    private var unapplied: [String] = []
    private var gains: [String] = []
    private var others: [String] = []
    private var gainsCount: Int64 = 0
    private(set) var unappliedCount: Int64 = 0
    private var possiblyReplacedIDs: Set<String> = []

    init(in state: TrustState) { self.state = state }

    /// - Parameter requestedIDs: The keys that the request has.
    func add(to result: inout Body<APIKeyImportResultFields>, requestedIDs: Set<String>) {
        result.differences = Array((unapplied + gains + others).prefix(Self.descriptionsMax)).unlessEmpty
        if gainsCount > 0 { result.gainingAccess = gainsCount }
        if unappliedCount > 0 { result.unappliedSecrets = unappliedCount }
        result.possiblyReplaced = possiblyReplacedIDs.subtracting(requestedIDs).sorted().unlessEmpty
    }

    /// Describes a difference by the key and the fields that differ.
    mutating func note(_ edit: APIKeyEdit) {
        let givesAccess: Bool = edit.givesAccess(in: state)
        if givesAccess { gainsCount += 1 }
        guard (givesAccess ? gains : others).count < Self.descriptionsMax else { return }

        let fields: [String] = EditAPIKeys([edit]).summary.names.filter { $0 != "token_id" && $0 != "subject" }
        let description: String = "\(edit.id) of \(edit.subject): \(fields.joined(separator: ", "))"
        guard givesAccess else { return others.append(description) }
        let leavesSuspension: Bool =
            state.suspension(of: edit.subject) != nil && state.suspension(of: edit.newSubject ?? edit.subject) == nil
        gains.append(description + (leavesSuspension ? " (leaves a suspension)" : " (gains access)"))
    }

    mutating func noteUnappliedSecret(of record: NamedTokenRecord, because reason: String) {
        unappliedCount += 1
        guard unapplied.count < Self.descriptionsMax else { return }
        unapplied.append("\(record.id) of \(record.subject): \(reason)")
    }

    /// The count of revoked keys would otherwise suggest that this key has stopped working.
    mutating func noteOutdatedSecret(of record: NamedTokenRecord) {
        guard others.count < Self.descriptionsMax, !state.isRevoked(apiKey: record) else { return }
        others.append(
            "\(record.id) of \(record.subject): the secret in the file was not applied, and the stored one keeps working; "
                + "if the file is newer, rotate or delete the key here")
    }

    mutating func noteLostOverlap(of record: NamedTokenRecord) {
        guard others.count < Self.descriptionsMax else { return }
        others.append(
            "\(record.id) of \(record.subject): a replaced secret in the file is rejected here before the end of its overlap"
        )
    }

    /// Looks for earlier secrets of a rotated key that version 0.6.0 stored as keys of their own. Only their subject
    /// connects them with the key.
    mutating func noteRotatedKey(of subject: String, at now: Int64) {
        for record in state.tokens(ofSubject: subject).prefix(Self.comparedTokensMax) {
            guard let stored: StoredAPIKey = record.apiKey, stored.disabled == nil else { continue }
            let isAsImported: Bool = stored.prefix == nil && stored.hash.tokenID == record.id
            let works: Bool = now < record.expiresAt && !state.isRevoked(apiKey: record)
            guard isAsImported, works, possiblyReplacedIDs.count < Self.possiblyReplacedMax else { continue }
            possiblyReplacedIDs.insert(record.id)
        }
    }
}
