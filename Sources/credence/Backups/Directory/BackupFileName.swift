import Cluster
import Notation

/// What the name of a backup or an export tells about its content. It matters only if the content cannot be read.
struct BackupFileName {
    enum Kind {
        case backup, export
        /// It may contain either.
        case archive
    }

    /// Also set if another suffix follows, as in `a.audit.gz`, unless that is the suffix of a checksum or a signature.
    let kind: Kind?
    /// Whether the last suffix is that of a marker, a listing or a log.
    let endsAsNote: Bool
    /// `PREFIX-TIME`, which a scheduled backup shares with its export.
    private(set) var stem: String?
    /// The time of a scheduled backup in Unix seconds.
    private(set) var time: Int64?
    /// Set for the export of a stopped member.
    let lastEntry: (index: UInt64, chainPrefix: [UInt8])?

    init(_ path: String) {
        let name: String = path.split(separator: "/").last.map(String.init) ?? ""
        let suffixes: [String] = name.split(separator: ".").dropFirst().map { ".\($0)" }
        if name.contains(/(?i)\.((md5|sha\d+)(sum|\.txt)?|(check)?sum|sig|minisig)$/) {
            kind = nil
        } else if name.contains(/(?i)\.(tar|tgz|tbz2?|txz|tzst|zip)([^a-z]|$)/) {
            kind = .archive
        } else if suffixes.contains(LogExport.suffix) {
            kind = .export
        } else {
            kind = suffixes.contains(BackupDirectory.backupSuffix) ? .backup : nil
        }
        endsAsNote = name.contains(/(?i)\.(done|ok|complete|lock|log(\.\d+)?|lst|list|manifest|b2|\w+sums)$/)
        lastEntry = LogExport.lastEntry(ofFileNamed: name)
        guard let match = name.firstMatch(of: /^.*-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/) else { return }
        stem = String(match.0)
        time = RFC3339.seconds("\(match.1)-\(match.2)-\(match.3)T\(match.4):\(match.5):\(match.6)Z")
    }
}
