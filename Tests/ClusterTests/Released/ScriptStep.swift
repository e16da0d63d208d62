import JOSE

/// One line of `Tests/Released/script.txt`.
struct ScriptStep {
    /// The columns that a release inserted in the middle of a row, by its feature level. They are released, so they stay.
    private static let insertedColumns: [Int64: Set<String>] = [
        5: ["status", "disabled", "undo_ids", "previous_secrets"],
        7: ["stored_with", "projects", "possibly_replaced"],
    ]

    private let featureLevel: Int64
    /// The level of a release in which the step was broken.
    private let brokenLevel: Int64?
    private let isMarkedOnce: Bool
    let exitCode: Int32
    let line: String

    init(_ text: String) throws {
        guard let match = text.wholeMatch(of: #/(\d+)(?:!(\d+))? (\d+) (once )?(.+)/#), let level = Int64(match.1),
            let code = Int32(match.3)
        else { throw TestFailure("not a step: \(text)") }
        featureLevel = level
        brokenLevel = match.2.flatMap { Int64($0) }
        exitCode = code
        isMarkedOnce = match.4 != nil
        line = String(match.5)
    }

    static func all(for release: Release) throws -> [ScriptStep] {
        let lines = Files.text("\(release.fixtures)/../script.txt").split(separator: "\n").filter { !$0.hasPrefix("#") }
        return try lines.map { try ScriptStep(String($0)) }.filter {
            $0.featureLevel <= release.featureLevel && $0.brokenLevel != release.featureLevel
        }
    }

    /// A step counts as a change unless it is a single command whose verb only reads.
    var isChange: Bool {
        let readsOnly = line.contains(
            #/^credence (\w+ )?(list|list-tokens|show|status|get|head|verify|explain|inspect) /#)
        return !readsOnly || line.contains(#/&&|;|\|/#)
    }

    var isRepeated: Bool { isChange && !isMarkedOnce }

    /// A member of 0.2.0 cannot plan the revocation of an owner, so later CLIs refuse to send it.
    func mayRefuseMember(of release: Release) -> Bool {
        release.version == "0.2.0" && line.hasPrefix("credence access revoke ")
    }

    /// No CLI can restore a backup of a later feature level. That of 0.1.0 cannot even read one, and that of 0.3.0 cannot
    /// apply the later settings that it exports.
    func needsNewerCLI(than release: Release) -> Bool {
        if line.hasPrefix("credence snapshot restore ") { return true }
        return switch release.version {
        case "0.1.0": line.hasPrefix("credence snapshot ")
        case "0.3.0": line.hasPrefix("credence apply ")
        default: false
        }
    }

    func lost(from old: String, of release: Release, in new: String) -> [String] {
        if line.hasSuffix("--format json"), !old.isEmpty {
            guard let before = try? JSON(parsing: old), let now = try? JSON(parsing: new) else {
                return ["not JSON: \(old), \(new)"]
            }
            if now == [], before != [] { return ["the list is empty"] }
            let lostFields = AnswerComparison.lostForm(before, in: now)
            // With --format csv, the fields of an object become the columns. Their order is fixed since 0.4.0.
            guard release.featureLevel >= 4, let fields = before.objectValue?.names else { return lostFields }
            return lostFields + movedColumns(Array(fields), of: release, in: Array(now.objectValue?.names ?? []))
        }
        if line.hasSuffix("--format csv") {
            guard !old.isEmpty else { return ["the release printed no columns"] }
            return movedColumns(Self.header(old), of: release, in: Self.header(new))
        }
        return Self.masked(old) == Self.masked(new) ? [] : ["the output was \(old), and is \(new)"]
    }

    /// Like `lost`, for a second run. That run may fail, and then prints no columns.
    func lostWhenRepeated(from old: String, of release: Release, in new: String) -> [String] {
        let printedNothing = old.isEmpty && new.isEmpty
        return printedNothing ? [] : lost(from: old, of: release, in: new)
    }

    private func movedColumns(_ before: [String], of release: Release, in now: [String]) -> [String] {
        let inserted = Set(Self.insertedColumns.filter { $0.key > release.featureLevel }.values.joined()).subtracting(
            before)
        // Version 0.3.0 gave the positions of some columns of 0.2.0 to other names.
        let wasReordered = release.version == "0.2.0" && line.hasPrefix("credence access ")
        let isKept =
            wasReordered ? before.allSatisfy(now.contains) : now.filter { !inserted.contains($0) }.starts(with: before)
        return isKept ? [] : ["the columns were \(before), and are \(now)"]
    }

    private static func header(_ csv: String) -> [String] {
        csv.prefix { !$0.isNewline }.split(separator: ",").map(String.init)
    }

    /// Replaces the values that differ between any two clusters.
    private static func masked(_ text: String) -> String {
        text.replacing(#/-----\n[^\-]+-----END/#, with: "<pem>")
            .replacing(#/eyJ[\w\-]+\.[\w\-]+\.[\w\-]+/#, with: "<jwt>")
            .replacing(#/eyJ[\w+/=]+/#, with: "<base64>")
            .replacing(#/[\w\-]{20,}/#) { "<\($0.output.count) characters>" }
            .replacing(#/184[78][1-4]/#, with: "<port>")
    }
}
