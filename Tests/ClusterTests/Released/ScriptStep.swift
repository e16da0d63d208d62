import JOSE

/// One line of `Tests/Released/script.txt`.
struct ScriptStep {
    private let isMarkedOnce: Bool
    let exitCode: Int32
    let line: String

    init(_ text: String) throws {
        guard let match = text.wholeMatch(of: #/(\d+) (once )?(.+)/#), let code = Int32(match.1) else {
            throw TestFailure("not a step: \(text)")
        }
        exitCode = code
        isMarkedOnce = match.2 != nil
        line = String(match.3)
    }

    static func all() throws -> [ScriptStep] {
        let lines = Files.text("\(Release.previous.fixtures)/../script.txt").split(separator: "\n")
        return try lines.filter { !$0.hasPrefix("#") }.map { try ScriptStep(String($0)) }
    }

    /// A step counts as a change unless it is a single command whose verb only reads.
    var isChange: Bool {
        let readsOnly = line.contains(
            #/^credence (\w+ )?(list|list-tokens|show|status|get|head|verify|explain|inspect) /#)
        return !readsOnly || line.contains(#/&&|;|\|/#)
    }

    var isRepeated: Bool { isChange && !isMarkedOnce }

    /// No CLI can restore a backup of a later feature level.
    var needsCurrentCLI: Bool { line.hasPrefix("credence snapshot restore ") }

    func lost(from old: String, in new: String) -> [String] {
        if line.hasSuffix("--format json"), !old.isEmpty {
            guard let before = try? JSON(parsing: old), let now = try? JSON(parsing: new) else {
                return ["not JSON: \(old), \(new)"]
            }
            if now == [], before != [] { return ["the list is empty"] }
            let lostFields = AnswerComparison.lostForm(before, in: now)
            // With --format csv, the fields of an object become the columns.
            guard let fields = before.objectValue?.names else { return lostFields }
            return lostFields + movedColumns(Array(fields), in: Array(now.objectValue?.names ?? []))
        }
        if line.hasSuffix("--format csv") {
            guard !old.isEmpty else { return ["the release printed no columns"] }
            return movedColumns(Self.header(old), in: Self.header(new))
        }
        return Self.masked(old) == Self.masked(new) ? [] : ["the output was \(old), and is \(new)"]
    }

    /// Like `lost`, for a second run. That run may fail, and then prints no columns.
    func lostWhenRepeated(from old: String, in new: String) -> [String] {
        let printedNothing = old.isEmpty && new.isEmpty
        return printedNothing ? [] : lost(from: old, in: new)
    }

    private func movedColumns(_ before: [String], in now: [String]) -> [String] {
        let kept = [before, now].map { $0.filter { !AnswerComparison.removed.contains($0) } }
        return kept[1].starts(with: kept[0]) ? [] : ["the columns were \(before), and are \(now)"]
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
