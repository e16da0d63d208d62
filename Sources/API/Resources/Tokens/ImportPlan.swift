import Bodies
import JOSE
import Tokens
import TrustStore

/// The checked keys of an import request. Keys that would be skipped are only counted, so a repetition writes nothing.
struct ImportPlan: Sendable {
    private typealias Entry = ImportedKeyEntries.Entry

    private static let differencesMax: Int = 10
    /// The leader dates the keys, and its clock can be this far behind.
    private static let clockToleranceSeconds: Int64 = 5

    let role: RoleRecord?
    let isDryRun: Bool
    /// Whether stored keys are corrected to match the request.
    let updates: Bool
    let wait: String
    private let state: TrustState
    private let now: Int64
    /// The longest lifetime of a new key. Zero means no limit.
    private let secondsMax: Int64
    /// Whether a correction narrows a key in a way that the key's role can reverse.
    private(set) var isReversibleByRole: Bool = false
    /// Whether a rotated key is stored as one key for each secret, because a member cannot store it otherwise, or
    /// because the request has only some of its secrets.
    private(set) var splitsKeys: Bool = false
    /// The keys to store. It stays empty in a dry run.
    private(set) var new: [ImportAPIKeys.Key] = []
    /// The new secrets of stored keys.
    private(set) var rotations: [ImportKeyRotations.Rotation] = []
    /// `edits`, divided into changes for the log.
    private(set) var corrections: [EditAPIKeys] = []
    /// How stored keys differ from their entries in the request. It stays empty unless `updates` is set.
    private var edits: [APIKeyEdit] = []
    /// The stored keys that differ from their entries, and how many of them keep their secret.
    private var differingCount: Int64 = 0
    private var differingStoredCount: Int64 = 0
    /// The descriptions of the first edits that give access, and of the first other ones.
    private var gains: [String] = []
    private var otherDifferences: [String] = []
    private var gainsCount: Int64 = 0
    /// The number of entries with each outcome, in the order of `ImportAPIKeys.Outcome`.
    private var counts = [Int](repeating: 0, count: ImportAPIKeys.Outcome.allCases.count)

    init(_ body: Body<APIKeyImportFields>, in state: TrustState, at now: Int64) throws(Problem) {
        role = try body.role.map { (name) throws(Problem) in try APIKeyEndpoints.role(named: name, in: state) }
        isDryRun = body.dryRun
        updates = body.update
        wait = body.wait ?? "everywhere"
        self.state = state
        self.now = now
        secondsMax = Self.lifetimeSecondsMax(through: role, in: state)
        let values: [JSON] = body[\.keys]?.arrayValue ?? []
        for entries in try ImportedKeyEntries.all(in: values, secondsMax: secondsMax, now: now) { try add(entries) }
        corrections = EditAPIKeys.parts(of: edits)
    }

    /// The shortest limit of the settings and the role, or 0 if neither has one.
    private static func lifetimeSecondsMax(through role: RoleRecord?, in state: TrustState) -> Int64 {
        let ofRole: Int64 = role?.limits.secondsMax ?? 0
        // The role's limit is reduced by the tolerance, unless nothing would remain of it.
        let limits: [Int64] = [state.settings.apiKeySecondsMax, ofRole, ofRole - clockToleranceSeconds]
        return limits.filter { $0 > 0 }.min() ?? 0
    }

    /// Adds the outcomes of one committed part of `new`.
    mutating func addCounts(of committed: CommandResult) {
        counts = zip(counts, ImportAPIKeys.counts(in: committed)).map { $0 + $1 }
    }

    var result: Body<APIKeyImportResultFields> {
        func count(_ outcome: ImportAPIKeys.Outcome) -> Int64 { Int64(counts[outcome.rawValue]) }
        var result = Body<APIKeyImportResultFields>()
        result.imported = count(.imported)
        result.alreadyStored = count(.alreadyStored) - (updates ? differingStoredCount : 0)
        result.revoked = count(.revoked)
        result.expired = count(.expired)
        if updates {
            result.updated = differingCount
        } else if differingCount > 0 {
            result.different = differingCount
        }
        result.differences = Array((gains + otherDifferences).prefix(Self.differencesMax)).unlessEmpty
        if gainsCount > 0 { result.gainingAccess = gainsCount }
        return result
    }

    // MARK: Deciding the outcomes

    private mutating func add(_ entries: ImportedKeyEntries) throws(Problem) {
        guard let joined: Entry = entries.joined else {
            for entry in entries.replaced { try addWithoutCurrent(entry, ofKey: entries.id) }
            return
        }
        guard joined.key.isRotated, !canStoreAsOne(joined.key) else { return try add(joined) }
        for entry in [entries.current].compactMap(\.self) + entries.replaced {
            if outcome(of: entry) == .imported { splitsKeys = true }
            try add(entry)
        }
    }

    /// False for a key that an earlier version has stored as several, and while a member runs such a version.
    private func canStoreAsOne(_ key: ImportAPIKeys.Key) -> Bool {
        guard state.supports(.importedRotations) else { return false }
        return key.secret.hashes.compactMap(state.apiKey(withHash:)).allSatisfy { $0.id == key.id }
    }

    /// Counts a replaced secret whose key has no current secret in the request.
    private mutating func addWithoutCurrent(_ entry: Entry, ofKey id: String) throws(Problem) {
        var outcome: ImportAPIKeys.Outcome = outcome(of: entry)
        if outcome == .imported {
            // A client before 0.7.0 can divide the entries of one key among several requests.
            guard state.supports(.importedRotations), state.namedTokens[id] != nil else {
                splitsKeys = true
                return try add(entry)
            }
            outcome = .revoked
        }
        counts[outcome.rawValue] += 1
    }

    private func outcome(of entry: Entry) -> ImportAPIKeys.Outcome {
        let outcome: ImportAPIKeys.Outcome = ImportAPIKeys.outcome(of: entry.key, in: state, at: now)
        return outcome == .imported && APIKeyEntry.isOutdated(entry.json, in: state) ? .revoked : outcome
    }

    private mutating func add(_ entry: Entry) throws(Problem) {
        let key: ImportAPIKeys.Key = entry.key
        let outcome: ImportAPIKeys.Outcome = outcome(of: entry)
        if outcome == .imported { try checkLifetime(of: entry) }
        do throws(CommandRefusal) {
            switch outcome {
            case .imported:
                try key.check(against: role, at: now)
                // Unless this is a dry run, the key is counted when its part is committed.
                if isDryRun { count(key, as: .imported) } else { new.append(key) }
            case .alreadyStored:
                try addStored(entry)
            case .revoked, .expired:
                count(key, as: outcome)
            }
        } catch {
            throw .badRequest(
                "a key of \(QuotedText.quoted(key.subject)): \(RefusalWording.text(for: error)); nothing was imported")
        }
    }

    private func checkLifetime(of entry: Entry) throws(Problem) {
        do throws(JSONFieldError) {
            try APIKeyEntry.checkLifetime(of: entry.key, secondsMax: secondsMax, now: now)
        } catch {
            throw entry.problem(error.message)
        }
    }

    /// - Parameter outcome: That of the current secret.
    private mutating func count(_ key: ImportAPIKeys.Key, as outcome: ImportAPIKeys.Outcome) {
        counts[outcome.rawValue] += 1
        for secret in key.secret.previousSecrets {
            counts[ImportAPIKeys.outcome(of: secret, afterCurrent: outcome, in: state, at: now).rawValue] += 1
        }
    }

    // MARK: Keys that are stored already

    private mutating func addStored(_ entry: Entry) throws(CommandRefusal) {
        let key: ImportAPIKeys.Key = entry.key
        let found: NamedTokenRecord? = state.apiKey(withHash: key.hash) ?? state.namedTokens[key.id]
        guard let record: NamedTokenRecord = found, record.apiKey != nil else { return count(key, as: .alreadyStored) }
        let secret = ImportedSecret(of: key, comparedWith: record, in: state, at: now)
        guard secret != .outdated else {
            noteUnusedSecret(of: record)
            return count(key, as: .revoked)
        }

        let rotates: Bool = secret == .newer || (secret == .uncertain && updates)
        if rotates { rotations.append(ImportKeyRotations.Rotation(of: record, to: key.secret)) }
        count(key, as: rotates ? .imported : .alreadyStored)

        let edit: APIKeyEdit = correction(of: record, to: entry)
        let hasEdit: Bool = edit != APIKeyEdit(of: record)
        guard hasEdit || secret == .uncertain else { return }
        if updates, hasEdit {
            try edit.check(in: state)
            if edit.isReversibleByRole(in: state) { isReversibleByRole = true }
            edits.append(edit)
        }
        differingCount += 1
        if !rotates { differingStoredCount += 1 }
        note(edit, hasOtherSecret: secret == .uncertain)
    }

    private func correction(of record: NamedTokenRecord, to entry: Entry) -> APIKeyEdit {
        var edit = APIKeyEdit(of: record)
        if entry.isReplaced {
            // The entry's expiry is the end of an overlap. It applies only if the secret is stored as a key of its own.
            let outlastsOverlap: Bool = record.apiKey?.hash == entry.key.hash && record.expiresAt > entry.key.expiresAt
            if outlastsOverlap { edit.expiresAt = entry.key.expiresAt }
        } else {
            edit = APIKeyEntry.correction(of: record, to: entry.key, from: entry.json, at: now)
        }
        // A nil field keeps its value, so a request without a role leaves the key in its current role.
        if role?.id != record.roleID { edit.roleID = role?.id }
        return edit
    }

    /// The count of revoked keys would otherwise suggest that this key has stopped working.
    private mutating func noteUnusedSecret(of record: NamedTokenRecord) {
        guard otherDifferences.count < Self.differencesMax, !state.isRevoked(apiKey: record) else { return }
        otherDifferences.append(
            "\(record.id) of \(record.subject): the secret in the file was not applied, and the stored one keeps working; "
                + "if the file is newer, rotate or delete the key here")
    }

    /// Describes a difference by the key and the fields that differ.
    private mutating func note(_ edit: APIKeyEdit, hasOtherSecret: Bool) {
        let givesAccess: Bool = hasOtherSecret || edit.givesAccess(in: state)
        if givesAccess { gainsCount += 1 }
        guard (givesAccess ? gains : otherDifferences).count < Self.differencesMax else { return }

        var fields: [String] = EditAPIKeys([edit]).summary.names.filter { $0 != "token_id" && $0 != "subject" }
        if hasOtherSecret { fields.append("secret, which ends the stored one permanently") }
        let description: String = "\(edit.id) of \(edit.subject): \(fields.joined(separator: ", "))"
        guard givesAccess else { return otherDifferences.append(description) }
        let leavesSuspension: Bool =
            state.suspension(of: edit.subject) != nil && state.suspension(of: edit.newSubject ?? edit.subject) == nil
        gains.append(description + (leavesSuspension ? " (leaves a suspension)" : " (gains access)"))
    }
}
