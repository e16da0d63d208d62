import Bodies
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// The checked keys of an import request. Keys that would be skipped are only counted, so a repetition writes nothing.
struct ImportPlan: Sendable {
    private typealias Entry = ImportedKeyEntries.Entry

    /// The leader dates the keys, and its clock can be this far behind.
    private static let clockToleranceSeconds: Int64 = 5

    let role: RoleRecord?
    let isDryRun: Bool
    /// Whether stored keys are corrected to match the request.
    let updates: Bool
    /// Whether the caller has confirmed that no export is newer.
    let isLatest: Bool
    let wait: String
    private let state: TrustState
    private let now: Int64
    /// The longest lifetime of a new key. Zero means no limit.
    private let secondsMax: Int64
    /// Whether a correction narrows a key in a way that the key's role can reverse.
    private(set) var isReversibleByRole: Bool = false
    /// Whether a rotated key is stored as one key for each secret.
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
    private var differences: ImportDifferences
    /// The IDs of the keys in the request, and those that their secrets would have as keys of their own.
    private var requestedIDs: Set<String> = []
    /// The number of entries with each outcome, in the order of `ImportAPIKeys.Outcome`.
    private var counts = [Int](repeating: 0, count: ImportAPIKeys.Outcome.allCases.count)

    init(_ body: Body<APIKeyImportFields>, in state: TrustState, at now: Int64) throws(Problem) {
        role = try body.role.map { (name) throws(Problem) in try APIKeyEndpoints.role(named: name, in: state) }
        isDryRun = body.dryRun
        updates = body.update || body.latest
        isLatest = body.latest
        differences = ImportDifferences(in: state)
        wait = body.wait ?? "everywhere"
        self.state = state
        self.now = now
        secondsMax = Self.lifetimeSecondsMax(through: role, in: state)
        let values: [JSON] = body[\.keys]?.arrayValue ?? []
        for entries in try ImportedKeyEntries.all(in: values, secondsMax: secondsMax, now: now) {
            try add(entries)
        }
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
        if updates { result.updated = differingCount }
        let unchangedCount: Int64 = differences.unappliedCount + (updates ? 0 : differingCount)
        if unchangedCount > 0 { result.different = unchangedCount }
        differences.add(to: &result, requestedIDs: requestedIDs)
        return result
    }

    // MARK: Deciding the outcomes

    private mutating func add(_ entries: ImportedKeyEntries) throws(Problem) {
        counts[ImportAPIKeys.Outcome.revoked.rawValue] += entries.endedCount
        let all: [Entry] = [entries.current].compactMap(\.self) + entries.replaced
        requestedIDs.insert(entries.id)
        for entry in all { requestedIDs.insert(entry.key.id) }
        guard var joined: Entry = entries.joined ?? entries.joinedWithoutCurrent else { return }
        let hasAllSecrets: Bool = joined.key.isRotated && entries.current != nil
        if hasAllSecrets { joined.key = joined.key.complete }
        if joined.key.isRotated { differences.noteRotatedKey(of: joined.key.subject, at: now) }
        guard joined.key.isRotated, !canStoreAsOne(joined.key) else {
            guard entries.current == nil, let record = state.namedTokens[entries.id] else { return try add(joined) }
            return addReplaced(entries.replaced.map(\.key), to: record)
        }
        for entry in all {
            if outcome(of: entry) == .imported { splitsKeys = true }
            try add(entry)
        }
        if hasAllSecrets { expireFirstSecret(of: joined.key) }
    }

    /// An earlier version has stored the first secret as a key of its own. It must not outlast its overlap.
    private mutating func expireFirstSecret(of key: ImportAPIKeys.Key) {
        guard let record: NamedTokenRecord = state.namedTokens[key.id], let stored: StoredAPIKey = record.apiKey else {
            return
        }
        let hasEnded: Bool = stored.hash.tokenID == record.id && !key.secret.hashes.contains(stored.hash)
        guard hasEnded, stored.prefix == nil, now < record.expiresAt, !state.isRevoked(apiKey: record) else { return }
        var edit = APIKeyEdit(of: record)
        edit.expiresAt = now
        if updates { edits.append(edit) }
        differingCount += 1
        differences.note(edit)
    }

    /// False for a key that an earlier version has stored as several.
    private func canStoreAsOne(_ key: ImportAPIKeys.Key) -> Bool {
        key.secret.hashes.compactMap(state.apiKey(withHash:)).allSatisfy { $0.id == key.id }
    }

    private func outcome(of entry: Entry) -> ImportAPIKeys.Outcome {
        let outcome: ImportAPIKeys.Outcome = ImportAPIKeys.outcome(of: entry.key, in: state, at: now)
        return outcome == .imported && APIKeyEntry.isOutdated(entry.json, in: state) ? .revoked : outcome
    }

    private mutating func add(_ entry: Entry) throws(Problem) {
        let key: ImportAPIKeys.Key = entry.key
        let outcome: ImportAPIKeys.Outcome = outcome(of: entry)
        if outcome == .imported || completesStoredKey(key) { try checkLifetime(of: entry) }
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
            throw entry.problem(error.message).with(.lifetimeExceeded)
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

    /// Adds replaced secrets whose key has no current secret in the request.
    private mutating func addReplaced(_ replaced: [ImportAPIKeys.Key], to record: NamedTokenRecord) {
        let expectsSecrets: Bool = record.apiKey?.awaitsCurrentSecret == true
        var added: [ImportAPIKeys.Key] = []
        var losesOverlap: Bool = false
        for key in replaced {
            var outcome: ImportAPIKeys.Outcome = state.outcome(ofAdding: key.asPreviousSecret, to: record, at: now)
            // The line may come from an older export, and have a secret whose overlap was ended since.
            if outcome == .imported, !expectsSecrets { outcome = .revoked }
            counts[outcome.rawValue] += 1
            if outcome == .revoked, mayBeValid(key.asPreviousSecret, of: record) { losesOverlap = true }
            let isStoredAsCurrent: Bool = record.apiKey?.hash == key.hash && record.apiKey?.awaitsCurrentSecret == false
            if outcome == .imported || (outcome == .alreadyStored && isStoredAsCurrent) { added.append(key) }
        }
        if !added.isEmpty { rotations.append(ImportKeyRotations.Rotation(of: record, adding: added)) }
        guard losesOverlap else { return noteEndedOverlap(of: replaced, in: record) }
        differences.noteUnappliedSecret(
            of: record,
            because: "the key was already imported without these replaced secrets, so they are rejected here "
                + "(give their clients the current secret, and remove the key's lines that have \"replaced\")")
    }

    /// An earlier batch ends the overlaps of a stored key if it has only the key's current secret.
    private mutating func noteEndedOverlap(of replaced: [ImportAPIKeys.Key], in record: NamedTokenRecord) {
        let hasEnded: Bool = replaced.contains { now < $0.expiresAt && state.revokedTokens.contains($0.hash.tokenID) }
        if hasEnded, !state.isRevoked(apiKey: record) { differences.noteLostOverlap(of: record) }
    }

    /// Whether a replaced secret may still be in its overlap in the cluster that the key was imported from.
    private func mayBeValid(_ secret: StoredAPIKey.PreviousSecret, of record: NamedTokenRecord) -> Bool {
        let isRevoked: Bool = state.isRevoked(apiKey: record) || state.revokedTokens.contains(secret.hash.tokenID)
        return record.apiKey?.prefix == nil && !isRevoked && now < secret.expiresAt
    }

    /// Whether an earlier request has stored only replaced secrets of the key. The key then takes the entry's expiry.
    private func completesStoredKey(_ key: ImportAPIKeys.Key) -> Bool {
        guard let stored: StoredAPIKey = state.namedTokens[key.id]?.apiKey else { return false }
        return stored.awaitsCurrentSecret && state.apiKey(withHash: key.hash) == nil
    }

    private mutating func addStored(_ entry: Entry) throws(CommandRefusal) {
        let key: ImportAPIKeys.Key = entry.key
        let found: NamedTokenRecord? = state.apiKey(withHash: key.hash) ?? state.namedTokens[key.id]
        guard let record: NamedTokenRecord = found, record.apiKey != nil else { return count(key, as: .alreadyStored) }
        let namesOverlaps: Bool = entry.json["overlaps"]?.arrayValue != nil
        let secret = ImportedSecret(of: key, namesOverlaps: namesOverlaps, comparedWith: record, in: state)
        guard secret != .outdated else {
            differences.noteOutdatedSecret(of: record)
            return count(key, as: .revoked)
        }

        var edit: APIKeyEdit = correction(of: record, to: entry)
        if completesStoredKey(key) {
            try key.check(against: record.roleID.flatMap { state.roles[$0] }, at: now)
            edit.expiresAt = nil
        }
        if let reason: String = obstacle(to: secret, with: edit) {
            differences.noteUnappliedSecret(of: record, because: reason)
            return count(key, as: .alreadyStored)
        }
        let rotates: Bool = secret != .known
        if rotates {
            var rotation = ImportKeyRotations.Rotation(of: record, to: key)
            rotation.endsOtherOverlaps =
                completesStoredKey(key) && state.supports(.endedCredentials)
            rotations.append(rotation)
        }
        if rotates, completesStoredKey(key) {
            let added: [ImportAPIKeys.Outcome] = key.secret.previousSecrets.map {
                state.outcome(ofAdding: $0, to: record, at: now)
            }
            for outcome in added + [.imported] { counts[outcome.rawValue] += 1 }
        } else {
            count(key, as: rotates ? .imported : .alreadyStored)
        }
        let lacking: [StoredAPIKey.PreviousSecret] = key.secret.previousSecrets.filter {
            record.apiKey?.hashes.contains($0.hash) == false
        }
        if !rotates, lacking.contains(where: { mayBeValid($0, of: record) }) { differences.noteLostOverlap(of: record) }

        guard edit != APIKeyEdit(of: record) else { return }
        if updates {
            try edit.check(in: state)
            if edit.isReversibleByRole(in: state) { isReversibleByRole = true }
            edits.append(edit)
        }
        differingCount += 1
        if !rotates { differingStoredCount += 1 }
        differences.note(edit)
    }

    /// Why the request cannot give a stored key a new secret. Nil if it can, or if the secret is not new.
    private func obstacle(to secret: ImportedSecret, with edit: APIKeyEdit) -> String? {
        if secret == .unordered, !isLatest {
            return
                "the secret may be older than the stored one (if no export is newer, pass --latest with all of the key's lines)"
        }
        guard secret == .newer, !updates else { return nil }
        let option: String = edit.givesAccess(in: state) ? "--latest" : "--update"
        if edit.newSubject != nil { return "the key has another subject here (pass \(option))" }
        if edit.expiresAt != nil { return "the key has another expiry here (pass \(option))" }
        return nil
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
}
