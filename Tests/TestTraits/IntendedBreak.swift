import FoundationEssentials

/// One line of `Tests/Released/breaks.txt`: an intended difference from the previous release.
package struct IntendedBreak: Sendable {
    /// The comparison that finds the difference.
    package enum Area: String, Sendable {
        case api, cli, configuration, library, script
        /// No comparison finds it.
        case other
    }

    package struct MalformedLine: Error {
        let text: String
    }

    package let area: Area
    /// How the finding of the comparison begins.
    package let finding: String
    /// Words of the upgrade step in the changelog.
    package let step: String

    package init(_ line: String) throws {
        let fields = line.split(separator: " :: ").map(String.init)
        guard fields.count == 3, let area = Area(rawValue: fields[0]) else { throw MalformedLine(text: line) }
        self.area = area
        finding = fields[1]
        step = fields[2]
    }

    package static func all() throws -> [IntendedBreak] {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../Released/breaks.txt")
        let lines = try String(decoding: Data(contentsOf: file.standardized), as: UTF8.self).split(separator: "\n")
        return try lines.filter { !$0.hasPrefix("#") }.map { try IntendedBreak(String($0)) }
    }
}

extension [IntendedBreak] {
    package func includes(_ finding: String, in area: IntendedBreak.Area) -> Bool {
        contains { $0.area == area && finding.hasPrefix($0.finding) }
    }

    /// The findings that are not intended, and the intended breaks that were not found.
    package func mismatches(with findings: [String], in area: IntendedBreak.Area) -> [String] {
        let stale = filter { listed in listed.area == area && !findings.contains { $0.hasPrefix(listed.finding) } }
        return findings.filter { !includes($0, in: area) } + stale.map { "not a break any more: \($0.finding)" }
    }
}
