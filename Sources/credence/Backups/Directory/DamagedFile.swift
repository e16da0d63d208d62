/// A backup or an export that cannot be read to its end.
struct DamagedFile {
    let path: String
    let kind: BackupFileName.Kind
    /// Names the file, and says what is wrong with it.
    var problem: String
    /// The position before its first entry.
    var base: LogPoint?
    /// Its last intact entry.
    var reached: LogPoint?
    /// The position that its end marker states.
    var end: LogPoint?
    /// True if the file has at least the start of an entry after `reached`.
    var hasPartialEntry: Bool = false
    /// True for a compressed export that may be longer than the unpacked one of the same name.
    var exceedsCopy: Bool = false
}
