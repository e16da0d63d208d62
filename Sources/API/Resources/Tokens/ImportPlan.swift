import Bodies
import JOSE
import Tokens
import TrustStore

/// The checked keys of an import request. Keys that would be skipped are only counted, so a repetition writes nothing.
struct ImportPlan: Sendable {
    private static let differencesMax: Int = 10
    /// The leader dates the keys, and its clock can be this far behind.
    private static let clockToleranceSeconds: Int64 = 5

    let role: RoleRecord?
    let isDryRun: Bool
    /// Whether stored keys are corrected to match the request.
    let updates: Bool
    let wait: String
    /// Whether a correction narrows a key in a way that the key's role can reverse.
    private(set) var isReversibleByRole: Bool = false
    /// The keys to store. It stays empty in a dry run.
    private(set) var new: [ImportAPIKeys.Key] = []
    /// `edits`, divided into changes for the log. It is empty unless `updates` is set.
    private(set) var corrections: [EditAPIKeys] = []
    /// How stored keys differ from their entries in the request. They are applied only if `updates` is set.
    private var edits: [APIKeyEdit] = []
    /// The descriptions of the first edits that give access, and of the first other ones.
    private var gains: [String] = []
    private var otherDifferences: [String] = []
    private var gainsCount: Int64 = 0
    /// The number of keys with each outcome, in the order of `ImportAPIKeys.Outcome`.
    private var counts = [Int](repeating: 0, count: ImportAPIKeys.Outcome.allCases.count)

    init(_ body: Body<APIKeyImportFields>, in state: TrustState, at now: Int64) throws(Problem) {
        role = try body.role.map { (name) throws(Problem) in try APIKeyEndpoints.role(named: name, in: state) }
        isDryRun = body.dryRun
        updates = body.update
        wait = body.wait ?? "everywhere"
        let secondsMax = Self.lifetimeSecondsMax(through: role, in: state)
        for (offset, entry) in (body[\.keys]?.arrayValue ?? []).enumerated() {
            let key: ImportAPIKeys.Key
            do throws(JSONFieldError) { key = try APIKeyEntry.key(entry, secondsMax: secondsMax, now: now) } catch {
                throw .badRequest("key \(offset + 1): \(error.message); nothing was imported")
            }
            do throws(CommandRefusal) { try add(key, from: entry, in: state, at: now) } catch {
                throw .badRequest(
                    "a key of \(QuotedText.quoted(key.subject)): \(RefusalWording.text(for: error)); nothing was imported"
                )
            }
        }
        if updates { corrections = EditAPIKeys.parts(of: edits) }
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
        result.alreadyStored = count(.alreadyStored) - Int64(updates ? edits.count : 0)
        result.revoked = count(.revoked)
        result.expired = count(.expired)
        if updates {
            result.updated = Int64(edits.count)
        } else if !edits.isEmpty {
            result.different = Int64(edits.count)
        }
        result.differences = Array((gains + otherDifferences).prefix(Self.differencesMax)).unlessEmpty
        if gainsCount > 0 { result.gainingAccess = gainsCount }
        return result
    }

    /// Names the key and the fields that differ.
    private static func describe(_ edit: APIKeyEdit) -> String {
        let fields: [String] = EditAPIKeys([edit]).summary.names.filter { $0 != "token_id" && $0 != "subject" }
        return "\(edit.id) of \(edit.subject): \(fields.joined(separator: ", "))"
    }

    private mutating func add(_ key: ImportAPIKeys.Key, from entry: JSON, in state: TrustState, at now: Int64)
        throws(CommandRefusal)
    {
        var outcome: ImportAPIKeys.Outcome = ImportAPIKeys.outcome(of: key, in: state, at: now)
        if outcome == .imported, APIKeyEntry.isOutdated(entry, in: state) { outcome = .revoked }
        if outcome == .imported {
            try key.check(against: role, at: now)
            guard isDryRun else {
                // The key is counted when its part is committed.
                new.append(key)
                return
            }
        }
        counts[outcome.rawValue] += 1
        guard outcome == .alreadyStored, let record: NamedTokenRecord = state.apiKey(withHash: key.hash) else { return }
        var edit: APIKeyEdit = APIKeyEntry.correction(of: record, to: key, from: entry)
        // A nil field keeps its value, so a request without a role leaves the key in its current role.
        if role?.id != record.roleID { edit.roleID = role?.id }
        guard edit != APIKeyEdit(of: record) else { return }
        if updates {
            try edit.check(in: state)
            if edit.isReversibleByRole(in: state) { isReversibleByRole = true }
        }
        edits.append(edit)
        note(edit, in: state)
    }

    private mutating func note(_ edit: APIKeyEdit, in state: TrustState) {
        guard edit.givesAccess(in: state) else {
            if otherDifferences.count < Self.differencesMax { otherDifferences.append(Self.describe(edit)) }
            return
        }
        gainsCount += 1
        guard gains.count < Self.differencesMax else { return }
        let leavesSuspension: Bool =
            state.suspension(of: edit.subject) != nil && state.suspension(of: edit.newSubject ?? edit.subject) == nil
        gains.append(Self.describe(edit) + (leavesSuspension ? " (leaves a suspension)" : " (gains access)"))
    }
}
