import Bodies
import Cluster
import HTTPTypes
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
    let updates: Bool
    let wait: String
    private(set) var new: [ImportAPIKeys.Key] = []
    private(set) var corrections: [EditAPIKeys] = []
    private var edits: [APIKeyEdit] = []
    /// In the order of `ImportAPIKeys.Outcome`.
    var counts = [Int](repeating: 0, count: ImportAPIKeys.Outcome.allCases.count)

    init(_ body: Body<APIKeyImportFields>, in state: TrustState, at now: Int64) throws(Problem) {
        role = try body.role.map { (name) throws(Problem) in try APIKeyEndpoints.role(named: name, in: state) }
        isDryRun = body.dryRun
        updates = body.update
        wait = body.wait ?? "everywhere"
        let ofRole: Int64 = role?.limits.secondsMax ?? 0
        let limits: [Int64] = [state.settings.apiKeySecondsMax, ofRole, ofRole - Self.clockToleranceSeconds]
        let secondsMax: Int64 = limits.filter { $0 > 0 }.min() ?? 0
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
        result.differences =
            edits.prefix(Self.differencesMax).map { edit in
                let fields: [String] = EditAPIKeys([edit]).summary.names.filter { $0 != "token_id" && $0 != "subject" }
                return "\(edit.id) of \(edit.subject): \(fields.joined(separator: ", "))"
            }.unlessEmpty
        return result
    }

    private mutating func add(_ key: ImportAPIKeys.Key, from entry: JSON, in state: TrustState, at now: Int64)
        throws(CommandRefusal)
    {
        let outcome: ImportAPIKeys.Outcome = ImportAPIKeys.outcome(of: key, in: state, at: now)
        if outcome == .imported { try key.check(against: role, at: now) }
        if outcome == .imported, !isDryRun { return new.append(key) }
        counts[outcome.rawValue] += 1
        guard outcome == .alreadyStored, let record: NamedTokenRecord = state.apiKey(withHash: key.hash) else { return }
        var edit: APIKeyEdit = APIKeyEntry.correction(of: record, to: key, from: entry)
        if role?.id != record.roleID { edit.roleID = role?.id }
        guard edit != APIKeyEdit(of: record) else { return }
        if updates { try edit.check(in: state) }
        edits.append(edit)
    }
}
